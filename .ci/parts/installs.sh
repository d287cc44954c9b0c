# The README's examples, the job queue and the five systems work after an install from the tarball, from a git URL and in a pnpm workspace
local PATH=$PATH source
type -P curl >/dev/null || from_debian curl || return 0
pack && running_postgres || return 0
local -x DATABASE_URL=$postgres_url/gift_cards_test

for source in "$tarball" "git+file://$root"; do
  cd "$(mktemp -d "$work/project-XXXXXX")"
  cp -r "$root/examples/tutorial/." .
  step "install from $source" 900 npm install --silent --prefer-offline --save-dev "$source" @types/node@26 vitest@5 zod || continue
  step "the README's examples" 1200 node "$root/.ci/installs/readme.mjs" || true
  step 'the five systems' 1200 node "$root/.ci/installs/systems.mjs" || true
  step 'the job queue' 600 node "$root/.ci/installs/job-queue.mjs" || true
done

step 'install pnpm' 300 npm install --silent --prefix "$work/pnpm" pnpm@10 || return 0
PATH=$work/pnpm/node_modules/.bin:$PATH
mkdir -p "$work/workspace/packages"
cp -r "$root/examples/tutorial" "$work/workspace/packages/api"
echo '{ "private": true }' >"$work/workspace/package.json"
echo 'packages: [packages/*]' >"$work/workspace/pnpm-workspace.yaml"
cd "$work/workspace/packages/api"
step 'install in a pnpm workspace' 900 pnpm add --silent --store-dir "$work/pnpm/store" --save-dev "$tarball" @types/node@26 vitest@5 zod || return 0
step "the README's examples with pnpm" 1200 node "$root/.ci/installs/readme.mjs" pnpm || true
