/** Reads what the threads of a recorded command have left in their folder. */
import { createReadStream, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import type { Fixtures } from '../../service-checks/journeys/format/journey.ts'
import type { Exchange } from '../../service-checks/journeys/import/exchange.ts'
import {
  type CaptureEvent,
  type DumpedSchema,
  type FixtureIds,
  type Omission,
  type Problem,
  type Program,
  SUFFIXES,
} from '../../service-checks/agent/recorder/protocol.ts'
import { type RowLine, RowReader } from '../../service-checks/agent/recorder/row-files.ts'

export interface RecordedExchange extends Exchange {
  /** True if the target lacks the path at which the server has its tRPC router. */
  readonly isProcedure: boolean
  readonly isFromOtherProcess: boolean
  /** What has served it. */
  readonly program: Program
}

export interface Captured {
  /** The exchanges of each thread, in order. */
  readonly streams: readonly (readonly RecordedExchange[])[]
  /** Undefined unless they are known for every database. */
  readonly initialRows: readonly Fixtures[] | undefined
  /** One for each request that is in no stream. */
  readonly omissions: readonly Omission[]
  readonly problems: readonly Problem[]
  readonly schemas: readonly DumpedSchema[]
}

export async function readCaptured(folder: string): Promise<Captured> {
  const names = readdirSync(folder).sort()
  const filesWith = (suffix: string): string[] =>
    names.filter((name) => name.endsWith(suffix)).map((name) => join(folder, name))
  const threads: CaptureEvent[][] = []
  for (const file of filesWith(SUFFIXES.events)) {
    threads.push([])
    for await (const event of linesOf<CaptureEvent>(file)) threads.at(-1)!.push(event)
  }
  // A process that is still running writes rows before the event that names them, so the rows are read last.
  const rows = new RowReader()
  for (const name of readdirSync(folder).filter((one) => one.endsWith(SUFFIXES.rows)))
    await rows.read(linesOf<RowLine>(join(folder, name)))
  const fixturesOf = (ids: FixtureIds): Fixtures =>
    Object.fromEntries(Object.entries(ids).map(([kind, id]) => [kind, rows.fixture(id)]))

  const events = threads.flat()
  const streams = threads.map((thread) => exchangesOf(thread, fixturesOf)).filter(({ length }) => length > 0)
  const omissions = events.flatMap((event) => (event.type === 'omission' ? event.omission : []))
  const unanswered = events.filter(({ type }) => type === 'began').length - streams.flat().length - omissions.length
  const initialIds = events.flatMap((event) => (event.type === 'initial rows' ? [event.rows] : []))
  return {
    streams,
    initialRows: initialIds.every((ids) => ids !== undefined) ? initialIds.map(fixturesOf) : undefined,
    omissions: [...omissions, ...Array.from({ length: unanswered }, (): Omission => 'no complete response')],
    problems: events.flatMap((event) => (event.type === 'problem' ? event.problem : [])),
    schemas: filesWith(SUFFIXES.schema).map((file) => JSON.parse(readFileSync(file, 'utf8')) as DumpedSchema),
  }
}

async function* linesOf<Line>(path: string): AsyncGenerator<Line> {
  for await (const text of createInterface({ input: createReadStream(path) })) {
    let line: Line
    try {
      line = JSON.parse(text) as Line
    } catch {
      // The process was killed while it wrote this line.
      continue
    }
    yield line
  }
}

function exchangesOf(events: readonly CaptureEvent[], fixturesOf: (ids: FixtureIds) => Fixtures): RecordedExchange[] {
  const mails = Map.groupBy(
    events.filter((event) => event.type === 'mail'),
    ({ sequence }) => String(sequence),
  )
  const exchanges: (readonly [sequence: number, exchange: RecordedExchange])[] = []
  let program: Program | undefined
  for (const event of events) {
    if (event.type === 'program') program = event.program
    if (event.type !== 'exchange') continue
    const { sequence, bodyBase64, rowsBefore: ids, hasNewRows, ...rest } = event.exchange
    const rowsBefore = ids && fixturesOf(ids)
    const exchange = {
      ...rest,
      program: program!,
      body: Buffer.from(bodyBase64, 'base64'),
      rowsBefore,
      fixtures: hasNewRows ? rowsBefore : undefined,
      mails: mails.get(String(sequence))?.map(({ text }) => text),
    }
    exchanges.push([sequence, exchange])
  }
  return exchanges.sort(([a], [b]) => a - b).map(([, exchange]) => exchange)
}
