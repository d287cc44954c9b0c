import { linearizable } from '../../../checks/linearizability/linearizable.ts'
import { casRegister, type CasRegisterInput } from '../../../checks/models/cas-register.ts'
import { KEY_DOES_NOT_EXIST, PRECONDITION_FAILED } from '../../../nodes/maelstrom/messages.ts'
import type { Dialogue } from '../../../nodes/maelstrom/client.ts'
import type { PlainData } from '../../../sim/machine/machine.ts'
import { ANY } from '../../../nodes/maelstrom/schema.ts'
import type { Workload } from './workload.ts'

/** A client moves on to new keys after this many operations. */
const OPERATIONS_PER_KEY = 15
const KEYS = 2

const dialogue: Dialogue<CasRegisterInput, null> = {
  memory: () => null,
  request: (input) => {
    // Maelstrom uses numeric keys.
    const key = Number(input.key)
    if (input.action === 'read') return { type: 'read', key }
    if (input.action === 'write') return { type: 'write', key, value: input.value as PlainData }
    return { type: 'cas', key, from: input.expected as PlainData, to: input.next as PlainData }
  },
  responses: { read: { value: ANY }, write: {}, cas: {} },
  answer: ({ action }, body) => ({ output: action === 'read' ? body['value'] : true }),
  // A missing key reads as null and fails any compare-and-set.
  refused: ({ action }, { code }) => {
    if (action === 'read' && code === KEY_DOES_NOT_EXIST) return null
    return action === 'cas' && (code === KEY_DOES_NOT_EXIST || code === PRECONDITION_FAILED) ? false : undefined
  },
  isRead: ({ action }) => action === 'read',
}

export const linKv: Workload = {
  about: 'A linearizable store of keys and values',
  defaults: { nodes: 3, operations: 100 },
  dialogue,
  operation: (random, { index }) => {
    const key = `${KEYS * Math.floor(index / OPERATIONS_PER_KEY) + random.integer(0, KEYS - 1)}`
    const value = (): number => random.integer(0, 4)
    return random.pick([
      () => ({ action: 'read', key }),
      () => ({ action: 'write', key, value: value() }),
      () => ({ action: 'cas', key, expected: value(), next: value() }),
    ])()
  },
  timeoutMs: ({ latencyMs = 0 }) => Math.max(1000, 10 * latencyMs),
  properties: () => [linearizable(casRegister)],
}
