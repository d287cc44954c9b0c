import { afterwards, defineScenario, nodeClient, nodeProgram } from 'petrel'
import { postgres, redis } from 'petrel/testing'

const schema = 'CREATE TABLE requests (id text, key text UNIQUE)'

export function counter(options = {}, more = {}) {
  const db = postgres({ schema: schema + (process.env.MORE_SCHEMA ?? ''), ...options })
  return defineScenario({
    name: 'counter',
    about: 'Each request is recorded at most once',
    services: { db, ...more },
    defaults: { nodes: 1, clients: 2, operations: 8, durationMs: 2000 },
    server: ({ bug = '' }) => nodeProgram(new URL('counter.mjs', import.meta.url), { env: { BUG: bug } }),
    client: nodeClient(async ({ id }) => (await fetch(`http://n1:3000/${id}`, { method: 'POST' })).status),
    operation: () => ({}),
    evidence: 0,
    bugs: [
      {
        id: 'blind-retry',
        about: 'Repeats a transaction that may have committed',
        violates: 'at most once',
        rarity: 'common',
      },
    ],
    properties: [
      afterwards('at most once', (_history, view) => {
        const rows = db.query(view, 'SELECT id FROM requests GROUP BY id HAVING count(*) > $1', [1])
        return rows.length > 0 ? { summary: 'a request was recorded twice' } : undefined
      }),
    ],
  })
}

export default { scenarios: [counter(), { ...counter({}, { cache: redis() }), name: 'both' }] }
