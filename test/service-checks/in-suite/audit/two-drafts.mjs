// Two drafts of one site that are published at once are both live. DRAFTS has the site of each draft.
import { test } from 'node:test'
import { route, start, transaction } from '../mature/kit.mjs'

route('POST /pages/:id/publish', ({ params: { id } }) =>
  transaction(async (run) => {
    const [{ site }] = await run('SELECT site FROM pages WHERE id = $1', id)
    if (process.env.LOCK) await run('SELECT 1 FROM sites WHERE id = $1 FOR UPDATE', site)
    await run("UPDATE pages SET state = 'old' WHERE site = $1 AND state = 'live' AND id <> $2", site, id)
    await run("UPDATE pages SET state = 'live' WHERE id = $1", id)
  }),
)

const expect = await start(
  { sites: 'id int PRIMARY KEY', pages: "id serial PRIMARY KEY, site int, state text DEFAULT 'draft'" },
  `INSERT INTO sites VALUES (7), (8); INSERT INTO pages (site) SELECT unnest(ARRAY[${process.env.DRAFTS}])`,
)
test('publishes a draft', () => expect(200, 'POST /pages/1/publish'))
