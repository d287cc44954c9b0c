import type { Pipeline } from '../../nodes/pipeline/declaration/pipeline.ts'
import type { InputRules, Reading } from './tables/input-reader.ts'
import type { ReadCount } from './tables/rejected-rows.ts'
import type { FoundTables } from './tables/find-tables.ts'

/** Describes a data pipeline to the command line. Its implementation is loaded on demand. */
export interface PipelineEntry {
  readonly name: string
  /** The help text for `petrel compute`. */
  readonly about: string
  readonly data: {
    /** The help text for `petrel data`. */
    readonly about: string
    /** The option that sets the size of the data set. */
    readonly size: { readonly option: string; readonly about: string; readonly default: number }
  }
  /** The help text for `--top`, if the pipeline has ranked results. */
  readonly top?: string
  /** Client flags that describe the input files. */
  readonly flags?: readonly PipelineFlag[]
  /** Flags that configure the queries. */
  readonly settings?: readonly { readonly flags: string; readonly about: string }[]
  /** Throws a UsageError for an invalid setting. */
  readonly load: (settings?: QuerySettings) => Promise<PipelineSystem>
}

/** The values of {@link PipelineEntry.settings} as typed, by camel-case flag name. */
export type QuerySettings = Readonly<Record<string, string>>

/** Looks for problems across tables while they are read. */
export interface InputCheck {
  readonly observe: (table: string, row: object) => void
  readonly warnings: () => readonly string[]
}

export interface PipelineFlag {
  /** The option name, without dashes. */
  readonly option: string
  readonly about: string
  /** The flag's name for the reader. A column of kind `flag` with this name carries its value. */
  readonly column: string
}

/** A loaded data pipeline. Its input tables are the pipeline's sources. */
export interface PipelineSystem {
  readonly name: string
  /** Builds the pipeline, partitioning each large stage across this many workers. */
  readonly pipeline: (workers: number) => Pipeline
  /** The columns of each result, by file name. Results not listed here are not written. */
  readonly answers: Readonly<Record<string, readonly string[]>>
  /**
   * Results that rank rows, best first, within groups defined by the first column. The gateway sends all rows, and the
   * client keeps `--top` of each group.
   */
  readonly ranked?: readonly string[]
  /** For each result column that a join fills, the table that it comes from. It is empty if there was no match. */
  readonly joinedColumns?: Readonly<Record<string, string>>
  readonly inputRules: InputRules
  readonly inputCheck?: () => InputCheck
  /** Computes the results for a folder in a single process, without the pipeline. */
  readonly compute: (folder: string, request: ComputeRequest) => Promise<ComputedAnswers>
  /** Generates input files in a new folder. Returns the row count of each table. */
  readonly makeData: (request: DataRequest) => Promise<ReadonlyMap<string, number>>
}

export interface ComputeRequest {
  readonly reading: Reading
  readonly top?: number | undefined
  /** Cancels the work, rejecting the promise with its reason. */
  readonly signal: AbortSignal
}

/** The rows of each result, by name. */
export type AnswerRows = Readonly<Record<string, Iterable<readonly string[]>>>

export interface ComputedAnswers extends FoundTables {
  readonly answers: AnswerRows
  /** Row counts by table. */
  readonly read: ReadonlyMap<string, ReadCount>
  readonly warnings: readonly string[]
}

export interface DataRequest {
  readonly folder: string
  readonly size: number
  readonly seed: number
  /** Cancels generation and removes the files written so far. */
  readonly signal: AbortSignal
}
