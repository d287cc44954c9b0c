import { linearizable } from '../../../../checks/linearizability/linearizable.ts'
import { casRegister } from '../../../../checks/models/cas-register.ts'
import { sometimes } from '../../../../checks/property.ts'
import type { SmallSystem } from '../../../../explore/exhaustive/system.ts'
import type { AnyMachine, ClientMachine, Machine } from '../../../../sim/machine/machine.ts'
import type { Protocol } from '../../../../sim/machine/protocol.ts'

/** Messages between register clients and servers. The initial value is null. */
export type RegisterMessage =
  | { readonly type: 'put'; readonly request: number; readonly value: string }
  | { readonly type: 'get'; readonly request: number }
  | { readonly type: 'put ok'; readonly request: number }
  | { readonly type: 'get ok'; readonly request: number; readonly value: string | null }

interface ClientState {
  awaiting: number | null
  operations: number
}

/**
 * Writes a unique value to one server, then reads from the next, like the client in stateright's `register.rs`. As
 * there, nodes are numbered from 0, servers first.
 */
export function registerClient(index: number, servers: readonly string[]): ClientMachine<ClientState, RegisterMessage> {
  const server = (operation: number): string => servers[(index + operation) % servers.length]!
  return {
    start: (ctx) => {
      const value = String.fromCharCode('A'.charCodeAt(0) + index - servers.length)
      ctx.history.invoke(index, { action: 'write', value })
      ctx.send(server(0), { type: 'put', request: index, value })
      return { awaiting: index, operations: 1 }
    },
    onMessage: (state, ctx, _from, message) => {
      if (message.request !== state.awaiting) return
      if (message.type === 'put ok') {
        const request = 2 * index
        ctx.history.ok(state.awaiting, null)
        ctx.history.invoke(100 + index, { action: 'read' })
        ctx.send(server(state.operations), { type: 'get', request })
        state.awaiting = request
        state.operations++
      }
      if (message.type === 'get ok') {
        ctx.history.ok(100 + index, message.value)
        state.awaiting = null
        state.operations++
      }
    },
  }
}

export const registerTypes: Protocol = {
  put: { transport: 'datagram', open: true },
  get: { transport: 'datagram', open: true },
  'put ok': { transport: 'datagram' },
  'get ok': { transport: 'datagram' },
}

/** Two clients and `count` servers, checked for linearizability. */
export function registerSystem(
  count: number,
  server: (id: string, servers: readonly string[]) => AnyMachine,
  types: Protocol = {},
): SmallSystem {
  const servers = Array.from({ length: count }, (_, index) => `s${index}`)
  return {
    protocol: { ...registerTypes, ...types },
    nodes: [
      ...servers.map((id) => ({ id, role: 'server', machine: () => server(id, servers) })),
      ...[0, 1].map((client) => ({
        id: `c${client}`,
        role: 'client',
        machine: () => registerClient(count + client, servers),
      })),
    ],
    properties: [
      linearizable(casRegister),
      sometimes('a client has read a value', (_view, _memory, { role, state }) => {
        return role === 'client' && (state as ClientState).awaiting === null
      }),
    ],
  }
}

/** An unreplicated server, which is linearizable only when it runs alone (`single-copy-register.rs`). */
export function singleCopy(): Machine<{ value: string | null }, RegisterMessage> {
  return {
    start: () => ({ value: null }),
    onMessage: (state, ctx, from, message) => {
      if (message.type === 'put') {
        state.value = message.value
        ctx.send(from, { type: 'put ok', request: message.request })
      }
      if (message.type === 'get') ctx.send(from, { type: 'get ok', request: message.request, value: state.value })
    },
  }
}
