# petrel test beside tsx, on the first and the newest release of each Node.js, and where its loader hooks changed
local version PATH=$PATH bin runner bug package
running_postgres || return 0
project .ci/tsx 24 --ignore-scripts || return 0
package=node-linux-$(node -p process.arch)
for version in 22.12.0 22.17.1 22.18.0 22.22.3 22 24.0.0 24.11.0 24.11.1 24 26.0.0 26; do
  case $version in
    22.12.0 | 22.17.1 | 22.22.3 | 24.11.1)
      from_conda "node-$version" "nodejs=$version" || continue
      bin=$work/node-$version/bin
      ;;
    # conda-forge lacks these releases.
    *)
      step "install Node $version" 600 npm install --silent --ignore-scripts --prefix "$work/npm-node" "$package@$version" || continue
      bin=$work/npm-node/node_modules/$package/bin
      ;;
  esac
  for runner in --test node_modules/mocha/bin/mocha.js; do
    for bug in 0 1; do
      step "${runner##*/} on Node $("$bin/node" --version) exits with $bug" 300 \
        env "PATH=$bin:$PATH" "BUG=$bug" "DATABASE_URL=$postgres_url/postgres" \
        bash -c 'node_modules/.bin/petrel test -- node --import tsx "$1" visits.ts; [ $? = "$BUG" ]' - "$runner" || true
    done
  done
done
