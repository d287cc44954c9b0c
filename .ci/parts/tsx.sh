# petrel test beside tsx, on the first and the newest release of Node 26
local version bin runner bug package
running_postgres || return 0
project .ci/tsx --ignore-scripts || return 0
package=node-linux-$(node -p process.arch)
bin=$work/npm-node/node_modules/$package/bin
for version in 26.0.0 26; do
  step "install Node $version" 600 npm install --silent --ignore-scripts --prefix "$work/npm-node" "$package@$version" || continue
  for runner in --test node_modules/mocha/bin/mocha.js; do
    for bug in 0 1; do
      step "${runner##*/} on Node $("$bin/node" --version) exits with $bug" 300 \
        env "PATH=$bin:$PATH" "BUG=$bug" "DATABASE_URL=$postgres_url/postgres" \
        bash -c 'node_modules/.bin/petrel test -- node --import tsx "$1" visits.ts; [ $? = "$BUG" ]' - "$runner" || true
    done
  done
done
