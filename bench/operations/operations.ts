import { fileURLToPath } from 'node:url'
import type { TrialCount } from '../../service-checks/results/operation-results.ts'
import type { Figure } from '../../reports/documents/json.ts'
import { warn } from '../../runner/terminal/output.ts'
import { checkOperations } from '../../runner/testing/simulation.ts'
import { findInstallation } from '../../stores/databases/engine/installation.ts'
import { postgres, PRODUCT as POSTGRES } from '../../stores/databases/postgres/postgres.ts'
import { LEAK_REPEATS } from '../../service-checks/search/data/trial.ts'
import { treeCpuSeconds } from './cpu.ts'
import { withRealShop } from './real-shop.ts'

const ACTIONS = ['add', 'pay', 'restock', 'deposit']
const SHOP_FILE = fileURLToPath(new URL('./shop.js', import.meta.url))

function schemaOf(rows: number): string {
  return `CREATE TABLE sessions (token text PRIMARY KEY, user_id int); INSERT INTO sessions VALUES ('token', 1);
    CREATE TABLE orders (id int PRIMARY KEY, total int); INSERT INTO orders SELECT n, 30 FROM generate_series(1, 20) n;
    CREATE TABLE accounts (id int PRIMARY KEY, balance int); INSERT INTO accounts SELECT n, 900 FROM generate_series(1, 20) n;
    CREATE TABLE products (id int PRIMARY KEY, price int, stock int);
    INSERT INTO products SELECT n, 10, 100 FROM generate_series(1, ${rows}) n;
    CREATE TABLE items (id serial PRIMARY KEY, order_id int REFERENCES orders, price int);
    CREATE TABLE audit_log (id serial PRIMARY KEY, user_id int, action text, at timestamptz DEFAULT now())`
}

/**
 * Checks a correct shop, and then sends the calls of the same trials to real processes, without holds, faults or resets.
 * CPU times include the database server.
 */
export async function operations({ shops, rows } = { shops: 5, rows: 100 }): Promise<readonly Figure[]> {
  const schema = schemaOf(rows)
  const db = postgres({ schema })
  if (!db.isAvailable()) {
    warn('operations was skipped. It needs PostgreSQL on Linux.')
    return []
  }
  const paths = ACTIONS.flatMap((action) => Array.from({ length: shops }, (_, index) => `/${action}/${index + 1}`))
  const post = (url: string): Promise<Response> => fetch(url, { method: 'POST' })

  let counts: readonly TrialCount[] = []
  const simulatedSeconds = await cpuSecondsOf(() =>
    checkOperations({
      name: 'shop',
      services: { db, api: { run: SHOP_FILE, env: { DATABASE_URL: 'postgres://postgres@db/postgres', PORT: '3000' } } },
      operations: Object.fromEntries(paths.map((path) => [path, () => post(`http://api:3000${path}`)])),
      onSummary: (summary) => (counts = summary.operations!.trials),
    }),
  )
  const binaries = findInstallation(POSTGRES, undefined).directory
  const realSeconds = await withRealShop({ binaries, shopFile: SHOP_FILE, schema }, (origin) =>
    cpuSecondsOf(async () => {
      for (const path of counts.flatMap(callsOf)) {
        const { ok, status } = await post(origin + path)
        if (!ok) throw new Error(`The real shop answered ${path} with ${status}.`)
      }
    }),
  )
  const trials = counts.reduce((sum, count) => sum + count.trials, 0)
  return [
    {
      name: 'operations',
      value: simulatedSeconds,
      unit: `CPU s for ${paths.length} operations`,
      ratio: realSeconds / simulatedSeconds,
    },
    { name: 'operations-real', value: realSeconds, unit: 'CPU s for the same calls to real processes' },
    { name: 'operations-trials', value: trials / paths.length, unit: 'races and faults per operation' },
  ]
}

/** A race has two calls, and each fault is followed by one more call. */
function callsOf({ operation, rival = operation, kind, trials }: TrialCount): readonly string[] {
  const calls = [...Array.from({ length: kind === 'leak' ? LEAK_REPEATS : 1 }, () => operation), rival]
  return Array.from({ length: trials }, () => calls).flat()
}

async function cpuSecondsOf(work: () => Promise<void>): Promise<number> {
  const before = treeCpuSeconds()
  await work()
  return treeCpuSeconds() - before
}
