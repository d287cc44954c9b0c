/**
 * The size of the largest database that is checked. Petrel keeps its rows in memory, at several times their size on
 * disk, and they must fit into Node's default heap.
 */
export const MAX_DATABASE_MIB = 128

/** Why a request cannot be checked inside a running suite, or only in part. */
export interface Obstacle {
  readonly kind:
    | 'no database'
    | 'embedded database'
    | 'remote database'
    | 'encrypted database'
    | 'open transaction'
    | 'other client'
    | 'session state'
    | 'server-wide'
    | 'shared object'
    | 'uncopied state'
    | 'other values'
    | 'list order'
    | 'old server'
    | 'changed by trial'
    | 'pooler'
    | 'standby'
    | 'row security'
    | 'memory limit'
    | 'schema change'
    | 'database error'
    | 'process'
    | 'file'
    | 'unknown protocol'
    | 'unrecorded call'
    | 'unknown version'
    | 'stream'
    | 'large body'
    | 'large database'
    | 'nested'
    | 'busy'
    | 'not repeatable'
    | 'server clock'
    | 'other steps'
    | 'memory'
    | 'unawaited write'
    | 'late write'
    | 'callback'
    | 'timer'
    | 'lease'
    | 'hang'
    | 'hang after fault'
    | 'process ended'
  /** The server, file, package, response or source line that it concerns. */
  readonly subject?: string | undefined
  /** For `unrecorded call`: true if the call is to a database that the test's own request has not used. */
  readonly needsOtherDatabase?: boolean | undefined
  /** For `memory`: the first statement of the test's own request that its repetition has left out. */
  readonly skippedStep?: string | undefined
  /** Why pg_dump, which would have avoided the obstacle, could not copy the database. */
  readonly dumpFailure?: string | undefined
  /** The id of a finding that could not be confirmed because of it. */
  readonly finding?: string | undefined
}

/** What a trial meets in a database that has no copy, because the test's own request has not used it. */
export const OTHER_DATABASE: Obstacle = {
  kind: 'unrecorded call',
  subject: 'another database',
  needsOtherDatabase: true,
}

/** Ends the check of a request. */
export class Obstructed extends Error {
  readonly obstacle: Obstacle

  constructor(kind: Obstacle['kind'], subject?: string, details?: Omit<Obstacle, 'kind' | 'subject'>) {
    super(`${kind}: ${subject ?? ''}`)
    this.obstacle = { kind, subject, ...details }
  }

  static by({ kind, subject, ...details }: Obstacle): Obstructed {
    return new Obstructed(kind, subject, details)
  }
}
