import { inspect } from 'node:util'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { NodeId } from '../../sim/machine/machine.ts'
import { positionOf } from '../../sim/process/stack.ts'
import { type Thrown, userFrames } from '../../nodejs/host/thrown.ts'
import { placeOf } from '../../nodejs/host/source-files.ts'
import type { Definition } from '../definition.ts'
import type { RunState } from '../run/process.ts'
import type { Finding } from './finding.ts'
import { listWords } from './message-words.ts'

/** What is wrong, and what tells it from other failures of the same invariant. */
export type Broken = Pick<Finding, 'summary' | 'kind' | 'place'>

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
): Broken | undefined {
  const alive = [...state.processes.values()].filter(({ program }) => !program.hasEnded)
  const host = alive.find(({ id }) => id === changed) ?? alive[0]
  if (host === undefined) return undefined
  const objects = Object.fromEntries(state.definition.roles.map((role): [string, unknown[]] => [role.name, []]))
  for (const { role, isReady, object } of alive) if (isReady) objects[role.name]!.push(object)
  const result = host.inspect(`The invariant "${name}"`, () => invariant(objects, state.notes))
  if ('thrown' in result) {
    const { thrown } = result
    const frames = userFrames(thrown.frames)
    const summary = describeThrown(thrown) + hintAtEmptyRoles(thrown, objects)
    // An assertion is known by its line, because its message is mostly values.
    return frames.length === 0 ? byWords(summary, state) : { summary, kind: thrown.name, place: placeOf('', frames) }
  }
  const { value } = result
  if (value === false) return { summary: 'the invariant returned false', kind: 'returned false' }
  if (typeof value === 'string') return value === '' ? undefined : byWords(value, state)
  if (value === true || value === undefined || isAssertion(value)) return undefined
  throw new UsageError(
    'bad-scenario',
    `${state.definition.name}: the invariant "${name}" returned ${inspect(value, { depth: 1, breakLength: Infinity, maxArrayLength: 3 }).split('\n')[0]}. Return true or nothing if it holds, and false or a message if not.`,
  )
}

function byWords(summary: string, { actions }: RunState): Broken {
  return { summary, kind: listWords(summary, actions.values()).join(' ') }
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
