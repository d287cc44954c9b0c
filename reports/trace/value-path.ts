/** Finds the messages that carried the result of an operation from node to node. */
import { samePlain } from '../../checks/plain.ts'
import type { Violation } from '../../checks/verdict.ts'
import { somePart } from '../../explore/explain/operation-paths.ts'
import { isTcp, type Trace, type TraceEvent } from '../../sim/events/trace.ts'
import { type CausalGraph, causalGraph } from './causality.ts'

/** The arrivals that brought the values read by the conflicting operations to the servers that returned them. */
export function listValueCarriers(trace: Trace, { operations }: Violation): readonly TraceEvent[] {
  const graph = causalGraph(trace)
  const deliveries = trace.events.filter((event) => event.kind === 'deliver' && !isTcp(event))
  const invocations = trace.events.filter(({ kind }) => kind === 'invoke')
  const clients = new Set(invocations.map(({ node }) => node))
  const returns = trace.events.filter(({ kind, operation }) => kind === 'return' && operations.includes(operation!))
  return returns.flatMap((returned) => {
    const carries = testForValue(returned.body, trace)
    const input = invocations.find(({ operation }) => operation === returned.operation)?.body
    const reply = graph.causeOf(returned)
    if (carries === undefined || carries(input) || reply?.kind !== 'deliver') return []
    // A client may have read the value before it wrote it, but the path begins with its request.
    const carriers = deliveries.filter(({ node, body }) => !clients.has(node) && carries(body))
    return followBack(reply, carriers, graph)
  })
}

/** Undefined for a result that a message may contain by chance, such as null or true. */
function testForValue(value: unknown, { events }: Trace): ((data: unknown) => boolean) | undefined {
  const isEmpty = typeof value === 'object' && Object.keys(value ?? {}).length === 0
  if (value === undefined || value === '' || typeof value === 'boolean' || isEmpty) return undefined
  const mayBeCounter = typeof value === 'number' && Math.abs(value) <= events.length
  // A small number may as well be a term or an index, unless its field says otherwise.
  const isValue = mayBeCounter
    ? (part: unknown): boolean => (part as { readonly value?: unknown } | null | undefined)?.value === value
    : (part: unknown): boolean => samePlain(part, value)
  return (data) => somePart(data, isValue)
}

/** From a message, goes to the one that brought the value to its sender, until a node has made the value itself. */
function followBack(reply: TraceEvent, carriers: readonly TraceEvent[], graph: CausalGraph): readonly TraceEvent[] {
  const path: TraceEvent[] = []
  for (let source = findSource(reply, carriers); source !== undefined; source = findSource(source, carriers))
    path.push(source)
  const maker = path.length === 0 ? undefined : graph.causeOf(path.at(-1)!)
  return maker?.kind === 'deliver' ? [...path, maker] : path
}

/** Messages are repeated, so of several the one counts that was last stored, led to this message, or came first. */
function findSource({ peer: sender, cause }: TraceEvent, carriers: readonly TraceEvent[]): TraceEvent | undefined {
  const earlier = carriers.filter(({ node, number }) => node === sender && number <= cause)
  const stored = earlier.filter(({ wrote }) => wrote === true)
  return stored.at(-1) ?? earlier.find(({ number }) => number === cause) ?? earlier[0]
}
