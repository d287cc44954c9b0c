# The types of petrel/vitest with the oldest and the newest supported vitest
local version folder
pack || return 0
for version in 3.0.0 5; do
  folder="$work/vitest-$version"
  cp -r .ci/vitest "$folder"
  step "install vitest $version" 180 npm install --silent --prefix "$folder" "$tarball" "vitest@$version" || continue
  step "types with vitest $version" 60 node node_modules/typescript/bin/tsc -p "$folder" || true
done
