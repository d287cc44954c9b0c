import { inspect } from 'node:util'
import { worldOf } from '../../explore/run/run.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { fullTrace } from '../../reports/trace/full-trace.ts'
import { colours, COLUMNS } from '../../reports/text/style.ts'
import { moment } from '../../reports/text/words.ts'
import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { print, printJson } from '../../runner/terminal/output.ts'
import { plainJson } from '../../runner/terminal/plain-json.ts'
import { styleFor } from '../../runner/terminal/style-for.ts'
import type { TokenRun } from '../../runner/project/token-run.ts'
import { payloadText } from '../../reports/activity/exchange.ts'
import { readableTrace, redactorOf } from '../../reports/activity/readable.ts'

/** Replays a token up to an event and prints the state of each node. */
export function breakAt({ scenario, content }: TokenRun, event: number, json: boolean): number {
  const world = worldOf(scenario, content.plan, { trace: true, wire: content.wire === true })
  if (!world.runToEvent(event, content.plan.endMs)) {
    throw new UsageError('out-of-range', `--at ${event}: the run has only ${world.hash.events} events.`)
  }
  const trace = readableTrace(world.trace!)
  const redact = redactorOf(trace)
  const nodes = world.nodes.map(({ id, role, up, incarnation, state, disk }) => ({
    id,
    role,
    up,
    incarnation,
    ...(up ? { state: redact(state) } : {}),
    ...(disk.profile === undefined ? {} : { files: redact(filesOf(disk)) }),
  }))
  if (json) {
    printJson({ schema: 1, command: 'replay', at: event, atMs: world.nowMs, nodes: plainJson(nodes) })
    return ExitCode.pass
  }
  const style = styleFor(process.stdout)
  for (const line of fullTrace({ ...trace, events: trace.events.slice(event - 1, event) }, style)) print(line)
  for (const node of nodes) print(nodeLines(node, style.colour > 0))
  print(colours(style).dim(`at ${moment(world.nowMs)} s; the state of each node after event #${event}`))
  return ExitCode.pass
}

type WorldNode = ReturnType<typeof worldOf>['nodes'][number]

function filesOf(disk: WorldNode['disk']): Record<string, string> {
  const files = [...disk.entries()].filter(([path]) => !path.endsWith('/'))
  return Object.fromEntries(files.map(([path, { bytes, length }]) => [path, payloadText(bytes.subarray(0, length))]))
}

function nodeLines(
  {
    id,
    role,
    up,
    incarnation,
    state,
    files = {},
  }: Pick<WorldNode, 'id' | 'role' | 'up' | 'incarnation'> & { state?: unknown; files?: object },
  colors: boolean,
): string {
  const options = { depth: 6, colors, breakLength: COLUMNS, maxArrayLength: 20 }
  const head = `${id} (${role}, incarnation ${incarnation}) ${up ? inspect(state, options) : 'is down'}`
  return Object.keys(files).length === 0
    ? head
    : `${head}\nfiles of ${id} ${inspect(files, { ...options, maxStringLength: 1000 })}`
}
