import { type Cells, encodeCells } from '../../../nodes/pipeline/batches/cells.ts'
import type {
  AnswerLines,
  Answers,
  GatewayMessage,
  SendBatch,
  Taken,
  PipelineStatus,
} from '../../../nodes/pipeline/gateway/messages.ts'
import { MAX_BATCH_BYTES } from '../../../nodes/pipeline/gateway/protocol.ts'
import type { Entity } from '../../../nodes/tables/entity.ts'
import type { Tagged } from '../../../sim/machine/machine.ts'
import type { PeerService } from '../../../runtime/host/services.ts'
import type { InputReader } from '../tables/input-reader.ts'
import type { AnswerFiles } from './answer-files.ts'
import type { InputCheck, PipelineSystem } from '../pipeline-system.ts'
import { UnavailableError } from '../../../runner/terminal/unavailable-error.ts'

/** The maximum number of unacknowledged batches. Reading continues while they are in flight. */
const MAX_IN_FLIGHT = 16
const END_OF_TABLE = new Uint8Array(0)

export interface TableSourceOptions {
  readonly session: string
  readonly tables: readonly Entity<object>[]
  readonly files: ReadonlyMap<string, readonly string[]>
  readonly reader: InputReader
  readonly rowsPerBatch: number
  readonly answers: AnswerFiles
  /** Loads the system with the gateway's query settings. */
  readonly configure?: (version: string) => Promise<PipelineSystem>
  readonly onStatus?: (status: PipelineStatus) => void
  /** Called once the results are complete and durable. */
  readonly publish: () => void
  /** Receives the number of acknowledged rows and the table being read. */
  readonly onProgress: (rows: number, table: string) => void
}

/**
 * A peer service that reads input files for a `pipelineUploader` and writes the results. Only valid rows are sent, and
 * the same rows always produce the same batches.
 */
export class TableSource implements PeerService {
  /** The row count of each result, once all have been published. */
  written: ReadonlyMap<string, number> | undefined
  /** Resolves when the results are published. Rejects if a file cannot be read or written. */
  readonly done: Promise<undefined>
  check: InputCheck | undefined
  /** The pipeline's version when the upload started. */
  private version: string | undefined
  private configured: Promise<void> = Promise.resolve()
  private readonly options: TableSourceOptions
  private succeed!: (value: undefined) => void
  private fail!: (error: unknown) => void
  private deliver: (message: Tagged) => boolean = () => false
  private reading: Promise<boolean> = Promise.resolve(false)
  /** The row count of each unacknowledged batch. */
  private readonly inFlight = new Map<string, number>()
  private rowsTaken = 0
  private table = ''
  private isStopped = false
  private resume: () => void = () => undefined

  constructor(options: TableSourceOptions) {
    this.options = options
    this.done = new Promise((resolve, reject) => {
      this.succeed = resolve
      this.fail = reject
    })
    // Avoids an unhandled rejection if nobody is awaiting it yet.
    this.done.catch(() => undefined)
  }

  async start(deliver: (message: Tagged) => boolean): Promise<void> {
    this.deliver = deliver
  }

  receive(message: Tagged): void {
    this.handle(message as GatewayMessage).catch((error: unknown) => this.fail(error))
  }

  async stop(): Promise<void> {
    this.isStopped = true
    this.deliver = () => false
    this.resume()
    this.options.answers.close()
  }

  private async handle(message: GatewayMessage): Promise<void> {
    if (message.type === 'session.opened') {
      this.configured = this.configure()
      this.reading = this.configured.then(() => this.sendAll())
      await this.reading
    } else if (message.type === 'session.status') {
      this.version ??= message.version
      if (message.version !== this.version)
        throw new UnavailableError("The pipeline's query settings changed. Run the command again.")
      this.options.onStatus?.(message)
    } else if (message.type === 'session.taken') this.onAcknowledged(message)
    else if (message.type === 'session.answers') await this.saveResults(message)
  }

  private async configure(): Promise<void> {
    const system = await this.options.configure?.(this.version ?? '')
    this.check = system?.inputCheck?.()
    if (!this.isStopped) this.options.answers.begin(system?.answers)
  }

  private onAcknowledged({ source, batch }: Taken): void {
    const name = `${source} ${batch}`
    this.rowsTaken += this.inFlight.get(name) ?? 0
    this.inFlight.delete(name)
    this.options.onProgress(this.rowsTaken, this.table)
    this.resume()
  }

  private async saveResults({ session, part, isLast, json }: Answers): Promise<void> {
    const { answers, publish } = this.options
    await this.configured
    answers.add(JSON.parse(json) as AnswerLines)
    if (!isLast) {
      this.deliver({ type: 'session.open', session, part: part + 1, isBegun: true } as Tagged)
      return
    }
    // A resumed session can receive its results before the client has verified that the input is unchanged.
    if (!(await this.reading)) return
    const written = answers.finish()
    publish()
    this.written = written
    this.succeed(undefined)
  }

  /** Sends every table to the uploader. Returns false if the uploader stopped first. */
  private async sendAll(): Promise<boolean> {
    const { tables, rowsPerBatch } = this.options
    for (const entity of tables) {
      this.table = entity.name
      let batch = 0
      for await (const some of inBatches(this.readCells(entity), rowsPerBatch))
        for (const { bytes, size } of encodedBatches(some))
          if (!(await this.sendBatch(entity.name, batch++, bytes, size))) return false
      if (!(await this.sendBatch(entity.name, batch, END_OF_TABLE, 0))) return false
    }
    return true
  }

  /** The cells of a table's valid rows. */
  private async *readCells(entity: Entity<object>): AsyncGenerator<readonly Cells[], void> {
    const { reader, files } = this.options
    for await (const { rows, cells } of reader.read(entity, files.get(entity.name)!)) {
      for (const row of rows) this.check?.observe(entity.name, row)
      yield cells
    }
  }

  /** Sends a batch once the window has room. Returns false if the uploader has stopped. */
  private async sendBatch(source: string, batch: number, rows: Uint8Array, count: number): Promise<boolean> {
    while (this.inFlight.size >= MAX_IN_FLIGHT)
      await new Promise<void>((resolve) => {
        this.resume = resolve
      })
    this.inFlight.set(`${source} ${batch}`, count)
    const { session } = this.options
    const message: SendBatch = { type: 'session.batch', session, source, batch, rows }
    return this.deliver(message)
  }
}

/** Regroups rows into fixed-size batches, regardless of file and chunk boundaries. */
async function* inBatches(
  given: AsyncIterable<readonly Cells[]>,
  batchSize: number,
): AsyncGenerator<readonly Cells[], void> {
  let batch: Cells[] = []
  for await (const rows of given)
    for (const cells of rows) {
      batch.push(cells)
      if (batch.length < batchSize) continue
      yield batch
      batch = []
    }
  if (batch.length > 0) yield batch
}

/** Encodes rows as one batch, or as several if they exceed the gateway's size limit. */
function* encodedBatches(
  rows: readonly Cells[],
): Generator<{ readonly bytes: Uint8Array; readonly size: number }, void> {
  if (rows.length === 0) return
  const bytes = encodeCells(rows)
  if (bytes.length > MAX_BATCH_BYTES && rows.length > 1) {
    const middle = rows.length >> 1
    yield* encodedBatches(rows.slice(0, middle))
    yield* encodedBatches(rows.slice(middle))
  } else yield { bytes, size: rows.length }
}
