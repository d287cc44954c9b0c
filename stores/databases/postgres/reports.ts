/** What the hooks in native/postgres.c report about the statements of a backend. */
import type { Inspection } from '../engine/driver.ts'

/** In the order of the enum in native/shared.h. */
const KINDS = ['read table', 'wrote row', 'wrote table', 'committed', 'overflowed'] as const
const ACCESS_BYTES = 16

/** In the order of PostgreSQL's LockTagType, with the names of pg_locks. */
export const LOCK_TYPES =
  'relation extend frozenid page tuple transactionid virtualxid spectoken object userlock advisory'.split(' ')

export interface Access {
  readonly kind: (typeof KINDS)[number]
  /** Object ids. */
  readonly database: string
  readonly relation: string
  /** The `ctid` of the row version that was created or ended. */
  readonly position: string
}

export function accessesIn(report: Buffer): readonly Access[] {
  return Array.from({ length: report.length / ACCESS_BYTES }, (_, index) => {
    const at = index * ACCESS_BYTES
    return {
      database: String(report.readUInt32LE(at)),
      relation: String(report.readUInt32LE(at + 4)),
      position: `(${report.readUInt32LE(at + 8)},${report.readUInt16LE(at + 12)})`,
      kind: KINDS[report.readUInt16LE(at + 14)]!,
    }
  })
}

/** The inverse of `accessesIn`, for one access. */
export function reportOf(kind: Access['kind'], database: number, relation = 0, page = 0, item = 0): Buffer {
  const report = Buffer.alloc(ACCESS_BYTES)
  report.writeUInt32LE(database, 0)
  report.writeUInt32LE(relation, 4)
  report.writeUInt32LE(page, 8)
  report.writeUInt16LE(item, 12)
  report.writeUInt16LE(KINDS.indexOf(kind), 14)
  return report
}

/** Statements that reach each hook, with what it must report. */
const SELF_TEST: readonly (readonly [sql: string, expected: readonly string[]])[] = [
  ['INSERT INTO petrel_test VALUES (1)', ['(0,1)']],
  ['INSERT INTO petrel_test VALUES (2) ON CONFLICT DO NOTHING', ['read table', '(0,2)']],
  ['COPY petrel_test FROM stdin;\n3\n4\n\\.', ['(0,3)', '(0,4)']],
  ['UPDATE petrel_test SET n = 5 WHERE n + 0 = 1', ['read table', '(0,1)', '(0,5)']],
  ['DELETE FROM petrel_test WHERE n + 0 = 2', ['read table', '(0,2)']],
  ['SET enable_seqscan = off; SET enable_bitmapscan = off; SELECT FROM petrel_test WHERE n = 0', ['read table']],
  ['SET enable_bitmapscan = on; SET enable_indexscan = off; SELECT * FROM petrel_test WHERE n = 3', ['read table']],
]

/** The hooks rely on the layout of PostgreSQL's structures, which any version may change. */
export function passesSelfTest({ query, reports }: Inspection): boolean {
  const [table] =
    query<{ id: string }[]>(`CREATE TEMPORARY TABLE petrel_test (n int PRIMARY KEY);
      SELECT 'petrel_test'::regclass::oid::text AS id`) ?? []
  const commits = reports.flatMap(accessesIn).some(({ kind }) => kind === 'committed')
  return (
    commits &&
    SELF_TEST.every(([sql, expected]) => {
      reports.length = 0
      query(sql)
      const accesses = reports.flatMap(accessesIn).filter(({ relation }) => relation === table?.id)
      return accesses.map(({ kind, position }) => (kind === 'wrote row' ? position : kind)).join() === expected.join()
    })
  )
}
