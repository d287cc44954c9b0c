/** One program for each way in which simulation was once kinder than sockets, with what both worlds must show. */
import { join } from 'node:path'
import { beforeAll, expect, test } from 'vitest'
import { createClusterKey } from '../../runtime/index.ts'
import { reservePorts } from '../support/ports.ts'
import { sharedFolder } from '../support/temp-folder.ts'
import type { Addresses } from './generated/machine.ts'
import type { Action, MessageType, Name, Payload, Program, Step } from './generated/programs.ts'
import { findDifference } from './generated/simulation.ts'
import { runOnSockets } from './generated/sockets.ts'

const send = (to: Name | 'sender' | 'self', type: MessageType, ...next: Action[]): Action & { kind: 'send' } => ({
  kind: 'send',
  to,
  type,
  payload: 'small',
  next,
})
const carry = (payload: Payload, type: MessageType = 'open stream', to: Name = 'a') => ({ ...send(to, type), payload })
const introduce = (peer: Name, address: 'right' | 'wrong' | 'none' = 'right'): Action => ({
  kind: 'introduce',
  peer,
  address,
})
const timer = (afterMs: number, ...next: Action[]): Action => ({ kind: 'timer', afterMs, next })
const file = (kind: 'append' | 'read' | 'remove' | 'list', path: string): Action => ({ kind, path })
const act = (node: Name, ...actions: Action[]): Step => ({ kind: 'act', node, actions })
const restart = (node: Name): Step[] => [
  { kind: 'stop', node },
  { kind: 'start', node },
]

const X = 'text=String:1'
const A_IS_UP = 'b stream from a: up'
const LONG = 'k'.repeat(256)

/** `b` knows `a`, and is an outsider to it. Each case gives what the nodes see in its last step. */
const CASES: Record<string, [steps: Step[], seen: string[], options?: Partial<Program>]> = {
  'a datagram is answered by datagram': [
    [act('b', send('a', 'open datagram', send('sender', 'datagram')))],
    [`a datagrams from b: 0.0 ${X}`, `b datagrams from a: 0.0.0 ${X}`],
  ],
  'a datagram is not answered by stream': [
    [act('b', send('a', 'open datagram', send('sender', 'stream')))],
    [`a datagrams from b: 0.0 ${X}`],
  ],
  'a stream is not answered by datagram': [
    [act('b', send('a', 'open stream', send('sender', 'datagram')))],
    [`a stream from b: up | 0.0 ${X}`, A_IS_UP],
  ],
  'a restart forgets the address of a client': [
    [act('b', send('a', 'open datagram')), ...restart('a'), act('a', send('b', 'datagram'))],
    [],
  ],
  'a server does not dial a client again': [
    [act('b', send('a', 'open stream')), ...restart('b')],
    ['b itself: start []'],
  ],
  'an introduced node may send any type': [
    [act('a', introduce('b')), act('b', send('a', 'datagram'))],
    [`a datagrams from b: 1.0 ${X}`],
  ],
  'a restart forgets an introduction': [
    [act('a', introduce('b')), ...restart('a'), act('b', send('a', 'datagram'))],
    [],
  ],
  'a node that was never introduced is not dialled': [[act('a', send('b', 'open stream'))], []],
  'an introduction needs an address': [[act('a', introduce('b', 'none'), send('b', 'datagram'))], []],
  'a name can be an address': [
    [act('a', introduce('b', 'none'), send('b', 'datagram'))],
    [`b datagrams from a: 0.1 ${X}`],
    { namesAreAddresses: true },
  ],
  'a peer must send from its address': [[act('a', introduce('b', 'wrong')), act('b', send('a', 'open datagram'))], []],
  'a refused message breaks its stream': [
    [act('b', send('a', 'stream'), send('a', 'open stream'))],
    ['a stream from b: up | down | up', 'b stream from a: up | down | up'],
  ],
  'an invalid message breaks its stream': [
    [act('b', carry('invalid', 'checked stream'), send('a', 'open stream'))],
    ['a stream from b: up | down | up', 'b stream from a: up | down | up'],
  ],
  'an outsider may send only open types': [[act('b', send('a', 'datagram'))], []],
  'an undeclared type cannot be sent': [
    [act('b', send('a', 'undeclared'))],
    ['b itself: 0.0 threw the protocol has no message "undeclared"'],
  ],
  'a Buffer arrives as a Uint8Array': [
    [act('b', carry('buffer', 'open datagram'))],
    [`a datagrams from b: 0.0 bytes=Uint8Array:7,${X}`],
  ],
  'fields arrive sorted': [
    [act('b', carry('unsorted', 'open datagram'))],
    ['a datagrams from b: 0.0 amount=Number:1,text=String:3'],
  ],
  'a schema strips nested fields and transforms values': [
    [act('b', carry('unsorted', 'checked datagram'))],
    [`a datagrams from b: 0.0 ${X}`],
  ],
  'a class instance stops its sender': [[act('b', carry('class instance'))], ['b itself: failed']],
  'a declared size does not hide the real one': [[act('b', carry('large', 'checked datagram'))], []],
  'a local message comes before a timer of zero': [
    [act('a', timer(0), send('self', 'local'))],
    [`a itself: 0.1 ${X} | timer 0.0`],
  ],
  'a datagram to oneself has no size limit': [
    [act('a', carry('huge', 'datagram'))],
    ['a datagrams from a: 0.0 text=String:500'],
  ],
  'with TLS, a datagram opens a stream': [
    [act('b', send('a', 'open datagram'))],
    [`a stream from b: up | 0.0 ${X}`, A_IS_UP],
    { tls: true },
  ],
  'a file can have the name of a folder': [
    [act('a', file('append', 'f'), file('append', 'f/1'), file('append', 'g/1'), file('append', 'g')), ...restart('a')],
    ['a itself: start [["f","48,48"],["f/1","48,49"],["g","48,51"],["g/1","48,50"]]'],
  ],
  'a removed file leaves no folder': [
    [act('a', file('append', 'f/1'), file('remove', 'f/1'), file('read', 'f'))],
    ['a itself: 0.2 read undefined'],
  ],
  'a file name can be long': [[act('a', file('append', LONG), file('read', LONG))], ['a itself: 0.1 read 48,48']],
  'a file name can begin with a slash': [[act('a', file('read', '/f'))], ['a itself: 0.0 read undefined']],
  'names that differ in their slashes are different files': [
    [act('a', file('append', 'f/1'), file('append', 'f//1'), file('append', 'f/1')), ...restart('a')],
    ['a itself: start [["f//1","48,49"],["f/1","48,48,48,50"]]'],
  ],
}

const keyFile = join(sharedFolder(), 'cluster.key')
let addresses: Addresses

beforeAll(async () => {
  await createClusterKey(keyFile)
  const [a, b, c, nobody] = (await reservePorts(4)).map((port) => ({ host: '127.0.0.1', port }))
  addresses = { a, b, c, nobody } as Addresses
})

test.each(Object.entries(CASES))('in both worlds, %s', async (_name, [steps, seen, options]) => {
  const program = {
    tls: false,
    namesAreAddresses: false,
    peers: { a: [], b: ['a'], c: [] },
    steps,
    ...options,
  } as const
  const real = await runOnSockets(program, addresses, keyFile)
  expect(real.at(-1)).toEqual(seen)
  expect(findDifference(program, addresses, real)).toBeUndefined()
})
