# Builds and tests the files of a release, and attaches them to a release that a maintainer must still publish.
name: Release
on:
  push: {tags: ["v*"]}
permissions: {contents: read}
jobs:
  build:
    runs-on: ubuntu-latest
    timeout-minutes: 240
    container:
      image: buildpack-deps:bookworm
      options: --init --privileged --shm-size=4g --volume /dev:/dev --volume /var/lib/containers
    steps:
      - uses: actions/checkout@v4
      - uses: ./.github/actions/prepare
      - name: Check that the tag names the version
        run: . packaging/release.sh && test "v$version" = "$GITHUB_REF_NAME"
      - run: make test test-deb test-rpm test-dist test-image OPTIMIZE=1
      - name: Collect the files
        run: |
          mkdir build/files
          find build/deb build/rpm build/dist \( -name '*.deb' -o -name '*.rpm' -o -name '*.tar.gz' \) -exec cp -t build/files {} +
          gzip <build/image/sixfold.tar >"build/files/sixfold-image-$GITHUB_REF_NAME.tar.gz"
          cd build/files && sha256sum sixfold* >SHA256SUMS
      - uses: actions/upload-artifact@v4
        with: {name: files, path: build/files}
  upload:
    needs: build
    runs-on: ubuntu-latest
    permissions: {contents: write}
    steps:
      - uses: actions/download-artifact@v4
        with: {name: files}
      - run: gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" -d --notes "See CHANGELOG.md." ./*
        env:
          GH_TOKEN: ${{ github.token }}
