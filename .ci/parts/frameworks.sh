# Applications of Next.js, Nuxt, SvelteKit and React Router with their own servers, and the examples of msw handlers
local name command
local -x NEXT_TELEMETRY_DISABLED=1 NUXT_TELEMETRY_DISABLED=1
local test_packages=(jsdom@31.3.0 vitest@5.1.2 @testing-library/dom@10 @testing-library/user-event@14)
for name in ${FRAMEWORKS:-next nuxt sveltekit react-router}; do
  project ".ci/frameworks/$name" --ignore-scripts "${test_packages[@]}" || continue
  step "build $name" 900 npm run build || continue

  step "petrel init --page for $name" 120 bash -o pipefail -c 'npx --no -- petrel init --page | tee init.log' || continue
  command=$(grep -o -m 1 'npx vitest .*' init.log || echo false)
  step "the command that init prints for $name" 1800 bash -c "$command" || true

  cp "$root/.ci/frameworks/check.mjs" .
  step "$name hydrates and writes" 900 bash -o pipefail -c "node check.mjs $name | tee first.log" || continue
  step "$name has the same hashes in a second process" 900 bash -o pipefail -c "node check.mjs $name | diff first.log -" || true
done

# Each example of the guide begins with a comment that names its file.
project .ci/frameworks/msw --ignore-scripts "${test_packages[@]}" || return 0
awk '/^```/ { file = "" } /^\/\/ [a-z.]+\.js$/ { file = $2 } file { print > file }' "$root/docs/guides/msw.md"
step 'the examples of msw handlers' 900 npx --no -- vitest run profile.test.js notes.test.js || true
