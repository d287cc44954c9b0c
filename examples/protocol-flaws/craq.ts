/**
 * Chain replication: CRAQ, on streams. Writes travel from the head to the tail, and acknowledgements back. Any node serves
 * reads; if it has unacknowledged versions, it asks the tail which one is committed.
 *
 * Source: Michael Whittaker, "CRAQ Bug", 2020, https://github.com/mwhittaker/craq_bug
 * Flaw: an acknowledgement deletes older versions, including the one that a late answer of the tail names. The paper
 * leaves this case open; here the read finds nothing.
 * Fix: return the acknowledged version if it is newer. It was committed while the read was in progress.
 */
import {
  defineScenario,
  dictionary,
  linearizable,
  type Context,
  type Machine,
  type NodeId,
  type ServerSetup,
} from 'petrel'
import { client, DISK_DAMAGE, keyOperation, messageTypes, openStore, save } from './shared.ts'
import type { ClientMessage, KeyOperation, Store } from './shared.ts'

type Call = { id: number; caller: NodeId; key: string }
type Version = { version: number; value: number | null }
type Message =
  | ClientMessage<KeyOperation>
  | ({ type: 'forward'; value: number } & Call)
  | ({ type: 'write' } & Call & Version)
  | ({ type: 'ack'; version: number } & Call)
  | ({ type: 'version-query' } & Call)
  | ({ type: 'committed'; version: number } & Call)
/** For each key: the acknowledged version, and then the newer ones. */
type State = Store<Version[]>

function server({ id: self, servers, bug }: ServerSetup): Machine<State, Message> {
  const previous = servers[servers.indexOf(self) - 1]
  const next = servers[servers.indexOf(self) + 1]
  function onMessage(state: State, ctx: Context<Message>, from: NodeId, message: Message): void {
    if (message.type === 'reply') return
    const { id, key } = message
    const call = { id, caller: message.type === 'request' ? from : message.caller, key }
    const versions = state.values.get(key) ?? [{ version: 0, value: null }]
    const [clean, newest] = [versions[0]!, versions.at(-1)!]
    const reply = (value: number | null): void => ctx.send(call.caller, { type: 'reply', id, value })
    const acknowledge = (version: number): void =>
      previous === undefined ? reply(null) : ctx.send(previous, { type: 'ack', ...call, version })
    const write = (version: number, value: number | null): void => {
      save(state, ctx.disk, key, [...(next === undefined ? [] : versions), { version, value }])
      if (next === undefined) acknowledge(version)
      else ctx.send(next, { type: 'write', ...call, version, value })
    }
    switch (message.type) {
      case 'request':
        if (message.action === 'set') return ctx.send(servers[0]!, { type: 'forward', ...call, value: message.value })
        return clean === newest ? reply(clean.value) : ctx.send(servers.at(-1)!, { type: 'version-query', ...call })
      case 'forward':
        return write(newest.version + 1, message.value)
      case 'write':
        if (message.version > newest.version) write(message.version, message.value)
        return
      case 'ack':
        save(
          state,
          ctx.disk,
          key,
          versions.filter(({ version }) => version >= message.version),
        )
        return acknowledge(message.version)
      case 'version-query':
        return ctx.send(from, { type: 'committed', ...call, version: clean.version })
      case 'committed': {
        const wanted = bug === 'flaw' ? message.version : Math.max(message.version, clean.version)
        return reply(versions.find(({ version }) => version === wanted)?.value ?? null)
      }
    }
  }
  return { start: (ctx) => openStore(ctx.disk, 'versions'), onMessage }
}

export const craq = defineScenario({
  name: 'craq',
  about: 'Chain replication in which every node serves reads',
  protocol: messageTypes('stream', ['forward', 'write', 'ack', 'version-query', 'committed']),
  // Another node than the one that a client has asked can answer it.
  real: { clientsArePeers: true },
  defaults: { clients: 3 },
  server,
  client,
  operation: keyOperation,
  properties: [linearizable(dictionary)],
  // The chain is never reconfigured, so a write needs every node.
  faults: { without: DISK_DAMAGE, lostForGood: 0 },
  bugs: [{ id: 'flaw', about: 'a read looks up a version that was deleted', violates: 'linearizable', rarity: 'rare' }],
})
