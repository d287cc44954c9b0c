import { inspect } from 'node:util'
import { UsageError } from '../../explore/usage-error.ts'
import type { NodeId } from '../../sim/machine/machine.ts'
import { positionOf } from '../../sim/process/stack.ts'
import { type Thrown, userFrames } from '../../nodejs/host/thrown.ts'
import type { Definition } from '../definition.ts'
import type { RunState } from '../run/process.ts'

export type Invariant = NonNullable<Definition['always']>[string]

/**
 * Evaluates a function of `always` or `eventually`, and says what is wrong. It runs in a node's turn, preferably that of
 * `changed`, so that code which reads a clock gets a simulated one.
 */
export function checkInvariant(
  name: string,
  invariant: Invariant,
  state: RunState,
  changed?: NodeId,
): string | undefined {
  const alive = [...state.processes.values()].filter(({ program }) => !program.hasEnded)
  const host = alive.find(({ id }) => id === changed) ?? alive[0]
  if (host === undefined) return undefined
  const objects = Object.fromEntries(state.definition.roles.map((role): [string, unknown[]] => [role.name, []]))
  for (const { role, isReady, object } of alive) if (isReady) objects[role.name]!.push(object)
  const result = host.inspect(`The invariant "${name}"`, () => invariant(objects, state.notes))
  if ('thrown' in result) return describeThrown(result.thrown) + hintAtEmptyRoles(result.thrown, objects)
  const { value } = result
  if (value === false) return 'the invariant returned false'
  if (typeof value === 'string') return value === '' ? undefined : value
  if (value === true || value === undefined || isAssertion(value)) return undefined
  throw new UsageError(
    'bad-scenario',
    `${state.definition.name}: the invariant "${name}" returned ${inspect(value, { depth: 1, breakLength: Infinity, maxArrayLength: 3 }).split('\n')[0]}. Return true or nothing if it holds, and false or a message if not.`,
  )
}

export function describeThrown({ heading, frames }: Thrown): string {
  const [frame] = userFrames(frames)
  return frame === undefined ? heading : `${heading}, at ${positionOf(frame)}`
}

/** An `expect` of chai or vitest that has passed may return itself, for chaining. */
function isAssertion(value: unknown): boolean {
  return (typeof value === 'object' || typeof value === 'function') && value !== null && '__flags' in value
}

function hintAtEmptyRoles({ heading }: Thrown, objects: Readonly<Record<string, readonly unknown[]>>): string {
  const empty = Object.keys(objects).filter((role) => objects[role]!.length === 0)
  if (empty.length === 0 || !heading.startsWith('TypeError')) return ''
  return `. No node of ${empty.join(' or ')} has started or is up, so its list is empty`
}
