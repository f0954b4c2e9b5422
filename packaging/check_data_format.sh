# No older release takes the place of a newer one that has written what it cannot read. sixfoldd notes
# in which format the data is, and the release that began with it.
format=0 release=""
if [ -r /var/lib/sixfold/format ]; then
    format="$(cut -d ' ' -f 1 /var/lib/sixfold/format)" || true
    release="$(cut -d ' ' -f 2 /var/lib/sixfold/format)" || true
fi
if [ "$format" -gt @DATA_FORMAT@ ] 2>/dev/null; then
    echo "Sixfold $release wrote the data in /var/lib/sixfold, and @VERSION@ cannot read it." >&2
    echo "Install $release or a newer one, or move that directory away first. Nothing was changed." >&2
    exit 1
fi
