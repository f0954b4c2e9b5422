# Refuse to install a release that cannot read the existing data. sixfoldd records the data format,
# and the release that introduced it, in the file "format".
format=0 release=""
if [ -r /var/lib/sixfold/format ]; then
    format="$(cut -d ' ' -f 1 /var/lib/sixfold/format)" || true
    release="$(cut -d ' ' -f 2 /var/lib/sixfold/format)" || true
fi
if [ "$format" -gt @DATA_FORMAT@ ] 2>/dev/null; then
    echo "Sixfold @VERSION@ cannot read the data in /var/lib/sixfold, which has the format of release $release." >&2
    echo "Install $release or later, or move that directory away first. Nothing was changed." >&2
    exit 1
fi
