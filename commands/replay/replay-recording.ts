import { inspect } from 'node:util'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { dataWords, detailWords } from '../../reports/text/data.ts'
import { COLUMNS } from '../../reports/text/style.ts'
import { count, plural } from '../../reports/text/words.ts'
import type { Output, RefusedInput } from '../../runtime/host/incarnation/input-tap.ts'
import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { print, printJson, sendConsoleToStderr, warn } from '../../runner/terminal/output.ts'
import { plainJson } from '../../runner/terminal/plain-json.ts'
import type { RecordedIncarnation } from '../../runtime/recording/read-recording.ts'
import { recordedMachines } from './recorded-code.ts'
import type { ReplayedEvent } from '../../runtime/recording/replay/replay-node.ts'
import {
  handlerOf,
  type RecordedByOther,
  replayRecording,
  type ReplayOutcome,
} from '../../runtime/recording/replay/replay-recording.ts'
import { wordsOf } from '../../runtime/recording/replay/script.ts'
import { styleFor } from '../../runner/terminal/style-for.ts'

/** The options of `petrel replay` for a recording. */
export interface ReplayRecordingOptions {
  readonly full?: boolean
  /** An event number across all nodes, starting at 1. */
  readonly at?: number
  readonly reporter?: 'terminal' | 'json' | 'mermaid'
  /** The module that creates the machines, unless they belong to a bundled system. */
  readonly machines?: string
  readonly config?: string
  readonly json?: boolean
}

/** Replays the recorded inputs and reports whether the outputs match. Returns the exit code. */
export async function replayRecordingCommand(directory: string, options: ReplayRecordingOptions): Promise<number> {
  refuseDiagram(options)
  sendConsoleToStderr()
  const machines = await recordedMachines(directory, options)
  const json = options.json === true || options.reporter === 'json'
  const states = new Map<string, unknown>()
  let last: ReplayedEvent | undefined
  const outcome = replayRecording(directory, {
    ...machines,
    onEvent: (replayed, number, node) => {
      if (options.full === true && !json) print(rowOf(replayed, number))
      states.set(node.self, node.state)
      last = replayed
      return number !== options.at
    },
  })
  if (options.at !== undefined && outcome.divergence === undefined) {
    if (outcome.events < options.at)
      throw new UsageError(
        'out-of-range',
        `--at ${options.at}: the recording has only ${count(outcome.events)} events.`,
      )
    printStates(options.at, last!, states, json)
    return ExitCode.pass
  }
  if (outcome.otherCode !== undefined) warn(otherCodeWords(outcome.otherCode))
  if (json) printJson(documentOf(outcome))
  else for (const line of reportOf(outcome)) print(line)
  return outcome.divergence === undefined ? ExitCode.pass : ExitCode.diverged
}

/** The warning for a recording made with different code. */
export function otherCodeWords({ code, here, petrel }: RecordedByOther): string {
  return `the code has changed since this was recorded (${code} with petrel ${petrel}, now ${here}). Replaying until the behaviour differs.`
}

function refuseDiagram({ reporter }: ReplayRecordingOptions): void {
  if (reporter === 'mermaid')
    throw new UsageError(
      'not-for-recordings',
      '--reporter mermaid applies only to tokens. For a recording, use --full, --at or --json.',
    )
}

function printStates(at: number, last: ReplayedEvent, states: ReadonlyMap<string, unknown>, json: boolean): void {
  const nodes = [...states].sort(([a], [b]) => (a < b ? -1 : 1))
  if (json) {
    const plain = nodes.map(([id, state]) => ({ id, state: plainJson(state) }))
    printJson({ schema: 1, command: 'replay', at, wallClock: last.event.wallClock, nodes: plain })
    return
  }
  print(rowOf(last, at))
  const colors = styleFor(process.stdout).colour > 0
  for (const [id, state] of nodes)
    print(`${id} ${inspect(state, { depth: 6, colors, breakLength: COLUMNS, maxArrayLength: 20 })}`)
}

/** Formats an event as one line: number, node clock in seconds, node, input and outputs. */
function rowOf(replayed: ReplayedEvent, number: number): string {
  const { self, event, outputs } = replayed
  const seconds = (event.nowUs / 1e6).toFixed(3)
  const outputText = outputs.map(outputWords).join('; ')
  const row = `#${number} ${seconds.padStart(8)}  ${self}  ${handlerOf(replayed)}${outputText === '' ? '' : `: ${outputText}`}`
  // The reason for a refusal is all that the recording has of that message.
  if (event.input.kind === 'refused')
    return event.input.count > 1 ? `${row} (and ${count(event.input.count - 1)} before it)` : row
  return row.length > COLUMNS ? `${row.slice(0, COLUMNS - 2)}..` : row
}

function outputWords(output: Output): string {
  if (output.kind === 'note') return `notes ${output.event} ${detailWords(output.detail)}`.trimEnd()
  if (output.kind === 'send') return `sends ${output.message.type} to ${output.to} ${dataWords(output.message)}`
  return wordsOf(output).replace(/^it /, '')
}

function* reportOf({ divergence, events, incarnations, otherCode }: ReplayOutcome): Generator<string> {
  for (const incarnation of incarnations) {
    yield `  ${lineOf(incarnation)}`
    const last = refusalsOf(incarnation).at(-1)
    if (last !== undefined)
      yield `    refused ${plural(countRefused([incarnation]), 'message')}, the last from ${last.from}: ${last.reason}`
  }
  if (divergence === undefined) {
    yield `NO DIVERGENCE: ${plural(events, 'event')} of ${plural(incarnations.length, 'incarnation')} went as recorded (exit 0)`
    return
  }
  const { self, number, event, handler, difference, fields = [] } = divergence
  yield `DIVERGED at event #${number}: event ${event} of ${self}, ${handler} (exit 3)`
  yield `  ${[difference, ...fields].join('; ')}`
  yield otherCode === undefined
    ? '  the same code behaved differently on the same inputs. Check the handler for I/O, clocks, randomness or data outside its state'
    : `  the current code matches code ${otherCode.code} for ${plural(number - 1, 'event')} of ${count(totalOf(incarnations))}`
}

function totalOf(incarnations: readonly RecordedIncarnation[]): number {
  return incarnations.reduce((sum, incarnation) => sum + eventsOf(incarnation), 0)
}

function eventsOf({ segments }: RecordedIncarnation): number {
  return segments.reduce((sum, segment) => sum + segment.events.length, 0)
}

function refusalsOf({ segments }: RecordedIncarnation): readonly RefusedInput[] {
  return segments.flatMap(({ events }) => events.flatMap(({ input }) => (input.kind === 'refused' ? [input] : [])))
}

function countRefused(incarnations: readonly RecordedIncarnation[]): number {
  return incarnations.flatMap(refusalsOf).reduce((sum, refusal) => sum + refusal.count, 0)
}

function lineOf(incarnation: RecordedIncarnation): string {
  const { self, segments, ended, tornBytes } = incarnation
  const { head } = segments[0]!
  const events = eventsOf(incarnation)
  const from = head.firstEvent > 1 ? `, from event ${count(head.firstEvent)} on` : ''
  const torn = tornBytes > 0 ? `, and in the middle of a record: ${plural(tornBytes, 'byte')} cut off` : ''
  const end = ended === undefined ? `ends abruptly, as if the process was killed${torn}` : `ended: ${ended}`
  return `${self} since ${new Date(head.startedAt).toISOString()}: ${plural(events, 'event')}${from}; ${end}`
}

function documentOf({ divergence, events, incarnations, otherCode }: ReplayOutcome): object {
  return {
    schema: 1,
    command: 'replay',
    outcome: divergence === undefined ? 'reproduced' : 'diverged',
    otherCode: otherCode !== undefined,
    events,
    refused: countRefused(incarnations),
    incarnations: incarnations.map((incarnation) => recordOf(incarnation)),
    divergence: divergence ?? null,
  }
}

function recordOf(incarnation: RecordedIncarnation): object {
  const { self, segments, ended, tornBytes } = incarnation
  return {
    node: self,
    startedAt: segments[0]!.head.startedAt,
    system: segments[0]!.head.system,
    firstEvent: segments[0]!.head.firstEvent,
    events: eventsOf(incarnation),
    refused: countRefused([incarnation]),
    ended: ended ?? null,
    tornBytes,
  }
}
