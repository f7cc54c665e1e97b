# Publishes the packages, images and charts of a tag such as v0.5.0. CONTRIBUTING.md says what to set up first.
# This workflow has been checked with actionlint, and has never run.
name: release

on:
  push:
    tags: ['v*.*.*']

permissions:
  contents: read

# With the shell named, a pipeline fails if any of its commands does.
defaults:
  run:
    shell: bash

jobs:
  pack:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          package-manager-cache: false
      - name: The tag is the version of package.json
        run: test "$GITHUB_REF_NAME" = "v$(node --print "require('./package.json').version")"
      - run: env -u CI make test
      - name: Name the repository, which npm compares with the provenance
        run: npm pkg set repository.type=git "repository.url=git+$GITHUB_SERVER_URL/$GITHUB_REPOSITORY.git"
      - run: make release INTO=release
      - uses: actions/upload-artifact@v6
        with:
          name: packages
          path: release/*.tgz
          if-no-files-found: error

  packages:
    needs: pack
    runs-on: ubuntu-24.04
    environment: release
    permissions:
      id-token: write
    steps:
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          package-manager-cache: false
      # Trusted publishing needs npm 11.5.1 or newer. npm proves this job's identity to the registry, so no token is stored.
      - run: npm install --global npm@11.6.4
      - uses: actions/download-artifact@v7
        with:
          name: packages
      - run: for each in ./*.tgz; do npm publish "$each" --provenance --access public; done

  images:
    needs: pack
    runs-on: ubuntu-24.04
    environment: release
    permissions:
      contents: read
      packages: write
      id-token: write
      attestations: write
    strategy:
      matrix:
        image: [gateway, orders, customers, inventory, payments, notifications, order-history, platform]
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: docker/setup-qemu-action@v4
        with:
          platforms: arm64
      - uses: docker/setup-buildx-action@v4
      - uses: docker/login-action@v4
        with:
          registry: ghcr.io
          username: ${{ github.actor }}
          password: ${{ github.token }}
      - id: push
        env:
          IMAGE: ${{ matrix.image }}
        run: |
          version=${GITHUB_REF_NAME#v}
          name=ghcr.io/${GITHUB_REPOSITORY_OWNER,,}/tradewind/$IMAGE
          folder=services/$IMAGE
          [ -d "$folder" ] || folder=$IMAGE
          docker buildx build --platform linux/amd64,linux/arm64 --file "$folder/Dockerfile" --tag "$name:$version" --push --metadata-file pushed.json .
          printf 'name=%s\ndigest=%s\n' "$name" "$(jq --raw-output '."containerimage.digest"' pushed.json)" >>"$GITHUB_OUTPUT"
      - uses: actions/attest-build-provenance@v4
        with:
          subject-name: ${{ steps.push.outputs.name }}
          subject-digest: ${{ steps.push.outputs.digest }}
          push-to-registry: true

  charts:
    needs: images
    runs-on: ubuntu-24.04
    environment: release
    permissions:
      contents: read
      packages: write
      id-token: write
      attestations: write
    strategy:
      matrix:
        chart: [service, system, operator, platform]
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: azure/setup-helm@v5
        with:
          version: v4.2.3
      - uses: docker/login-action@v4
        with:
          registry: ghcr.io
          username: ${{ github.actor }}
          password: ${{ github.token }}
      - id: push
        env:
          CHART: ${{ matrix.chart }}
        run: |
          place=ghcr.io/${GITHUB_REPOSITORY_OWNER,,}/charts
          version=${GITHUB_REF_NAME#v}
          # These two charts run our images, which the job before has pushed.
          case $CHART in operator | platform)
            sed -i "s|registry: \"\"|registry: ${place%charts}|; s|tag: dev\b|tag: $version|" "charts/$CHART/values.yaml"
          esac
          helm package --dependency-update "charts/$CHART"
          helm push "$CHART-$version.tgz" "oci://$place" 2>&1 | tee pushed
          printf 'name=%s\ndigest=%s\n' "$place/$CHART" "$(grep -o 'sha256:[0-9a-f]\{64\}' pushed | tail -n 1)" >>"$GITHUB_OUTPUT"
      - uses: actions/attest-build-provenance@v4
        with:
          subject-name: ${{ steps.push.outputs.name }}
          subject-digest: ${{ steps.push.outputs.digest }}
          push-to-registry: true
