import type { Operation } from '../../checks/history.ts'
import type { Trace, TraceEvent } from '../../sim/events/trace.ts'
import { causalGraph } from '../trace/causality.ts'
import { inputWords, outcomeWords } from '../text/data.ts'
import { ClusterWalk, roleWords } from '../trace/roles.ts'
import type { Story } from './story.ts'
import { columnsOf } from '../text/style.ts'
import type { Style } from '../text/style.ts'
import { clip, printable, safe, wrap } from '../text/text.ts'
import { moment, plural } from '../text/words.ts'

const MAX_OPERATIONS = 12
const MAX_VALUE_LENGTH = 100

function short(text: string): string {
  return clip(text, MAX_VALUE_LENGTH, '..')
}

/** Lists the conflicting operations or the nodes involved, followed by the explanation. */
export function conflictLines(story: Story, style: Style): readonly string[] {
  const { violation } = story
  const ids = violation.operations
  const rows = operationsInConflict(story).map((parts) => parts.map((part) => safe(part, style)))
  const more = ids.length > MAX_OPERATIONS ? [`    and ${plural(ids.length - MAX_OPERATIONS, 'more operation')}`] : []
  const nodes =
    violation.nodes === undefined || violation.nodes.every((node) => node === 'test')
      ? []
      : wrap(safe(`    nodes ${violation.nodes.join(', ')}`, style), columnsOf(style), 6)
  const because = violation.because.flatMap((text) =>
    text.endsWith('\n')
      ? text
          .trimEnd()
          .split('\n')
          .map((line) => `    ${printable(line, style)}`.trimEnd())
      : wrap(safe(`    - ${text}`, style), columnsOf(style), 6),
  )
  return [...aligned(rows, style), ...more, ...nodes, ...because]
}

/**
 * Four columns per operation: its description, times, event numbers and serving node. They contain unescaped user text.
 */
export function operationsInConflict({ violation, result }: Story): readonly (readonly string[])[] {
  return violation.operations.slice(0, MAX_OPERATIONS).flatMap((id, index) => {
    const operation = result?.history.find((candidate) => candidate.id === id)
    return operation === undefined ? [] : [operationParts(`T${index + 1}`, operation, result?.trace)]
  })
}

function operationParts(name: string, operation: Operation, trace: Trace | undefined): readonly string[] {
  const { invokedAtEvent, returnedAtEvent } = operation
  const events =
    invokedAtEvent === undefined
      ? ''
      : `#${invokedAtEvent}..${returnedAtEvent === undefined ? '' : `#${returnedAtEvent}`}`
  return [
    `${name}  ${operation.process} ${short(inputWords(operation.input))} ${short(outcomeWords(operation))}`,
    `${moment(operation.invokedAtMs)}..${moment(operation.returnedAtMs)}`,
    events,
    trace === undefined ? '' : servedWords(trace, operation),
  ]
}

/** Aligns the cells in columns if they fit, and wraps them otherwise. */
function aligned(rows: readonly (readonly string[])[], style: Style): readonly string[] {
  const widths = [0, 1, 2].map((column) => Math.max(0, ...rows.map((row) => row[column]?.length ?? 0)))
  const wide = rows.map((row) =>
    `    ${row.map((part, column) => part.padEnd(widths[column] ?? 0)).join('  ')}`.trimEnd(),
  )
  if (wide.every((line) => line.length <= columnsOf(style))) return wide
  return rows.flatMap((row) => wrap(`    ${row.filter(Boolean).join('  ')}`, columnsOf(style), 8))
}

/** The node that answered the operation, and its role at that time. */
function servedWords(trace: Trace, operation: Operation): string {
  if (operation.outcome !== 'ok') return ''
  const graph = causalGraph(trace)
  const end = trace.events.find((event) => event.kind === 'return' && event.operation === operation.id)
  const reply = end === undefined ? undefined : graph.causeOf(end)
  if (reply?.kind !== 'deliver' || reply.peer === undefined || reply.peer === reply.node) return ''
  const role = roleAtSending(trace, reply)
  return `served by ${reply.peer}${role === undefined ? '' : ` (${role})`}`
}

function roleAtSending(trace: Trace, reply: TraceEvent): string | undefined {
  const walk = new ClusterWalk(trace.events)
  walk.advanceTo(reply.cause > 0 ? reply.cause : reply.number)
  const role = walk.roles.get(reply.peer ?? '')
  return role === undefined ? undefined : roleWords(role)
}
