/**
 * One schedule for each PostgreSQL case of Martin Kleppmann's Hermitage suite (https://github.com/ept/hermitage).
 * Every schedule starts with the rows x = 1 and y = 2.
 */
export const LEVELS = ['READ COMMITTED', 'REPEATABLE READ', 'SERIALIZABLE'] as const

export interface Step {
  readonly session: number
  readonly sql: string
}

export interface Outcome {
  /** For each step, its rows such as `x=1 y=2`, its command tag, or `error` and the SQLSTATE. */
  readonly results: readonly string[]
  /** The indexes of the steps that waited for a lock. */
  readonly blocked: readonly number[]
  readonly finalRows: string
}

export interface Schedule {
  readonly name: string
  /** The weakest level that prevents the anomaly, according to Hermitage. */
  readonly preventedFrom: (typeof LEVELS)[number]
  readonly steps: readonly Step[]
  readonly isAnomaly: (outcome: Outcome) => boolean
}

function sessionSteps(session: number) {
  const run = (sql: string): Step => ({ session, sql })
  const scan = (condition = 'true'): Step => run(`SELECT * FROM cells WHERE ${condition} ORDER BY key`)
  return {
    run,
    scan,
    read: (key: string) => scan(`key = '${key}'`),
    write: (key: string, n: number) => run(`UPDATE cells SET n = ${n} WHERE key = '${key}'`),
    insert: (key: string, n: number) => run(`INSERT INTO cells VALUES ('${key}', ${n})`),
    commit: run('COMMIT'),
  }
}

const a = sessionSteps(0)
const b = sessionSteps(1)
const c = sessionSteps(2)
const saw =
  (row: string) =>
  ({ results }: Outcome): boolean =>
    results.includes(row)
const allCommitted = ({ results }: Outcome): boolean => !results.some((result) => result.startsWith('error'))

export const SCHEDULES: readonly Schedule[] = [
  {
    name: 'G0, dirty write',
    preventedFrom: 'READ COMMITTED',
    steps: [a.write('x', 5), b.write('x', 6), a.write('y', 5), a.commit, a.scan(), b.write('y', 6), b.commit],
    isAnomaly: ({ results, finalRows }) => results[4] !== 'x=5 y=5' || !['x=5 y=5', 'x=6 y=6'].includes(finalRows),
  },
  {
    name: 'G1a, aborted read',
    preventedFrom: 'READ COMMITTED',
    steps: [a.write('x', 5), b.read('x'), a.run('ROLLBACK'), b.read('x'), b.commit],
    isAnomaly: saw('x=5'),
  },
  {
    name: 'G1b, intermediate read',
    preventedFrom: 'READ COMMITTED',
    steps: [a.write('x', 5), b.read('x'), a.write('x', 6), a.commit, b.read('x'), b.commit],
    isAnomaly: saw('x=5'),
  },
  {
    name: 'G1c, circular information flow',
    preventedFrom: 'READ COMMITTED',
    steps: [a.write('x', 5), b.write('y', 6), a.read('y'), b.read('x'), a.commit, b.commit],
    isAnomaly: ({ results }) => results[2] === 'y=6' && results[3] === 'x=5',
  },
  {
    name: 'OTV, observed transaction vanishes',
    preventedFrom: 'READ COMMITTED',
    steps: [
      a.write('x', 5),
      a.write('y', 5),
      b.write('x', 6),
      a.commit,
      c.read('x'),
      b.write('y', 6),
      c.read('y'),
      b.commit,
      c.read('y'),
      c.read('x'),
      c.commit,
    ],
    isAnomaly: ({ results }) => {
      const versions = results.filter((result) => result.includes('=')).map((row) => Number(row.slice(2)))
      return versions.some((version, index) => version < (versions[index - 1] ?? 0))
    },
  },
  {
    name: 'PMP, predicate read',
    preventedFrom: 'REPEATABLE READ',
    steps: [a.scan('n = 7'), b.insert('z', 7), b.commit, a.scan('n > 4'), a.commit],
    isAnomaly: saw('z=7'),
  },
  {
    name: 'PMP, predicate write',
    preventedFrom: 'REPEATABLE READ',
    steps: [
      a.run('UPDATE cells SET n = n + 1'),
      b.run('DELETE FROM cells WHERE n = 2'),
      a.commit,
      b.scan('n = 2'),
      b.commit,
    ],
    isAnomaly: saw('x=2'),
  },
  {
    name: 'P4, lost update',
    preventedFrom: 'REPEATABLE READ',
    steps: [a.read('x'), b.read('x'), a.write('x', 5), b.write('x', 6), a.commit, b.commit],
    isAnomaly: allCommitted,
  },
  {
    name: 'G-single, read skew',
    preventedFrom: 'REPEATABLE READ',
    steps: [a.read('x'), b.read('x'), b.read('y'), b.write('x', 6), b.write('y', 6), b.commit, a.read('y'), a.commit],
    isAnomaly: saw('y=6'),
  },
  {
    name: 'G-single, predicate read',
    preventedFrom: 'REPEATABLE READ',
    steps: [a.scan('n < 4'), b.run('UPDATE cells SET n = 6 WHERE n = 1'), b.commit, a.scan('n > 4'), a.commit],
    isAnomaly: saw('x=6'),
  },
  {
    name: 'G-single, predicate write',
    preventedFrom: 'REPEATABLE READ',
    steps: [
      a.read('x'),
      b.scan(),
      b.write('x', 6),
      b.write('y', 6),
      b.commit,
      a.run('DELETE FROM cells WHERE n = 2'),
      a.commit,
    ],
    isAnomaly: saw('DELETE 0'),
  },
  {
    name: 'G2-item, write skew',
    preventedFrom: 'SERIALIZABLE',
    steps: [
      a.scan("key IN ('x', 'y')"),
      b.scan("key IN ('x', 'y')"),
      a.write('x', 5),
      b.write('y', 6),
      a.commit,
      b.commit,
    ],
    isAnomaly: allCommitted,
  },
  {
    name: 'G2, write skew on a predicate',
    preventedFrom: 'SERIALIZABLE',
    steps: [a.scan('n > 4'), b.scan('n > 4'), a.insert('v', 5), b.insert('w', 6), a.commit, b.commit],
    isAnomaly: allCommitted,
  },
  {
    name: 'G2, cycle through a read-only transaction',
    preventedFrom: 'SERIALIZABLE',
    steps: [a.scan(), b.write('y', 6), b.commit, c.scan(), c.commit, a.write('x', 5), a.commit],
    isAnomaly: allCommitted,
  },
]
