/** Small programs of sends, introductions, restarts, timers and disk operations, as plain data. */
import * as fc from 'fast-check'

export const NODES = ['a', 'b', 'c'] as const
export type Name = (typeof NODES)[number]

const TYPES = ['datagram', 'open datagram', 'stream', 'open stream', 'checked datagram', 'checked stream'] as const
export type MessageType = (typeof TYPES)[number] | 'local' | 'undeclared'

const PAYLOADS = ['small', 'unsorted', 'buffer', 'extra field', 'invalid', 'large', 'huge', 'class instance'] as const
export type Payload = (typeof PAYLOADS)[number]

export type Action =
  /** `sender` is the node whose message is being handled. The receiver performs `next`. */
  | { kind: 'send'; to: Name | 'sender' | 'self'; type: MessageType; payload: Payload; next: Action[] }
  | { kind: 'introduce'; peer: Name | 'sender'; address: 'right' | 'wrong' | 'none' }
  | { kind: 'timer'; afterMs: number; next: Action[] }
  | { kind: 'append' | 'read' | 'remove' | 'list'; path: string }
  | { kind: 'write' | 'truncate'; path: string; offset: number }
  | { kind: 'rename'; path: string; to: string }
  | { kind: 'sync' }

export type Step = { kind: 'act'; node: Name; actions: Action[] } | { kind: 'stop' | 'start'; node: Name }

export interface Program {
  readonly tls: boolean
  readonly namesAreAddresses: boolean
  readonly peers: Readonly<Record<Name, readonly Name[]>>
  readonly steps: readonly Step[]
}

/** Names that collide, or that a file system would change or refuse. */
const PATHS = ['f', 'f', 'f/1', 'f//1', './f', '/f', 'f/', '../f', '', 'k'.repeat(256), 'F\0\ud800', '.petrel-names/f']

const weighted = <T>(...choices: [number, fc.Arbitrary<T>][]) =>
  fc.oneof(...choices.map(([weight, arbitrary]) => ({ weight, arbitrary })))
const name = fc.constantFrom(...NODES)
const path = fc.constantFrom(...PATHS)
const payload = weighted<Payload>(
  [30, fc.constant('small')],
  [20, fc.constantFrom(...PAYLOADS.slice(1, -1))],
  [1, fc.constant('class instance')],
)

const diskAction = weighted<Action>(
  [4, fc.record({ kind: fc.constant('append'), path })],
  [3, fc.record({ kind: fc.constantFrom('read', 'remove', 'list'), path })],
  [2, fc.record({ kind: fc.constantFrom('write', 'truncate'), path, offset: fc.nat(4) })],
  [2, fc.record({ kind: fc.constant('rename'), path, to: path })],
  [3, fc.constant({ kind: 'sync' })],
)

const none = fc.constant<Action[]>([])

function actions(depth: number): fc.Arbitrary<Action[]> {
  const next = depth === 0 ? none : weighted([1, none], [2, actions(depth - 1)])
  const other = weighted<Name | 'sender'>([1, name], [1, fc.constant('sender')])
  const kind = fc.constant('send' as const)
  const action = weighted<Action>(
    [12, fc.record({ kind, to: other, type: fc.constantFrom(...TYPES), payload, next })],
    [
      2,
      fc.record({
        kind,
        to: fc.constant('self'),
        type: fc.constantFrom('local', 'local', 'undeclared'),
        payload,
        next,
      }),
    ],
    [
      3,
      fc.record({
        kind: fc.constant('introduce'),
        peer: other,
        address: fc.constantFrom('right', 'right', 'wrong', 'none'),
      }),
    ],
    [2, fc.record({ kind: fc.constant('timer'), afterMs: fc.constantFrom(0, 0, 2), next })],
    [2, diskAction],
  )
  return fc.array(action, { minLength: 1, maxLength: 1 + depth, size: 'max' })
}

const act = (some: fc.Arbitrary<Action[]>) =>
  fc.record({ kind: fc.constant('act' as const), node: name, actions: some })
const steps = weighted<Step[]>(
  [8, act(actions(2)).map((step) => [step])],
  [2, act(fc.array(diskAction, { minLength: 4, maxLength: 12, size: 'max' })).map((step) => [step])],
  [
    3,
    name.map((node) => [
      { kind: 'stop', node },
      { kind: 'start', node },
    ]),
  ],
  [1, fc.record({ kind: fc.constantFrom('stop', 'start'), node: name }).map((step) => [step])],
)
const peers = fc.subarray([...NODES])

export const programs: fc.Arbitrary<Program> = fc.record({
  tls: weighted([5, fc.constant(false)], [1, fc.constant(true)]),
  namesAreAddresses: fc.boolean(),
  peers: fc.record({ a: peers, b: peers, c: peers }),
  steps: fc.array(steps, { minLength: 1, maxLength: 12, size: 'max' }).map((some) => some.flat()),
})
