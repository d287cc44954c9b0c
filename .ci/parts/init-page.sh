# petrel init --page with msw handlers and with Angular: the printed commands must find each application's bug
local name
local -x NG_CLI_ANALYTICS=false npm_config_ignore_scripts=true
for name in msw angular; do
  project ".ci/init/$name" || continue
  step "petrel init --page for $name" 120 bash -c 'npx --no -- petrel init --page >init.log' || continue
  # The examples in the stand-in are the routes that the application needs.
  sed -i -E "s#// (const notes|'GET|'POST)#\1#" simulation/page.test.ts
  sed '1,/^Next:/d' init.log >next.sh
  step "the printed commands find the bug of $name" 900 \
    bash -c 'bash -e next.sh 2>&1 | tee next.log; grep -q "VIOLATED a failed write does not look saved" next.log' || true
done
# The Angular application has no zones, so a page of its own checks them. That page comes into the project last,
# because init would take its server for the application's own.
if [ -f angular.json ]; then
  cp -r "$root/.ci/init/zone" .
  step 'install zone.js' 300 npm install --silent --prefer-offline zone.js@0.15.0 || return 0
  step 'callbacks run in their zone' 300 npx --no -- vitest run zone/zone.test.mjs || true
fi
