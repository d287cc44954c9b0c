# Published backends. APPLICATIONS selects other folders of .ci/apps, such as "directus medusa strapi".
databases
local name
for name in ${APPLICATIONS:-egg loopback next nitro node-red parse sails vendure}; do
  project ".ci/apps/$name" --ignore-scripts --legacy-peer-deps || continue
  cp "$root/.ci/apps/check.mjs" .
  step "build $name" 900 env NEXT_TELEMETRY_DISABLED=1 npm run build --if-present || continue
  step "$name writes, reads and recovers" 1800 env "PETREL_MONGODB_BIN=$PETREL_TEST_MONGODB_BIN" node check.mjs || true
done
