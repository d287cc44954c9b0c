import type { Fixtures } from '../../format/journey.ts'
import type { Draft } from '../exchange.ts'
import type { RowIndex } from '../rows.ts'
import type { FieldRules } from './field-rules.ts'
import type { CommittedSource } from './secret.ts'

/** What a recording shows about the origin of its values. */
export interface Evidence {
  /** In the order of time. */
  readonly drafts: readonly Draft[]
  /** The same, by journey. */
  readonly groups: readonly (readonly Draft[])[]
  /** The rows of all fixtures. */
  readonly rows: RowIndex
  readonly initialRows: readonly Fixtures[]
  readonly rules: FieldRules
  readonly source: CommittedSource | undefined
  /** The values of the variables with which a service may hash a token. */
  readonly keys: readonly string[]
}
