// Petrel comes first, because Yjs saves the clock and the source of random numbers when it is imported.
import { defineAsyncScenario, defineConfig, role, type Scenario } from 'petrel'
import { createDecoder } from 'lib0/decoding'
import { encode, type Encoder } from 'lib0/encoding'
import * as sync from 'y-protocols/sync'
import * as Y from 'yjs'

/** Three Yjs peers that store their updates. Without `resyncs`, only the first connection exchanges what is missing. */
function yjsScenario(name: string, resyncs: boolean): Scenario {
  const peer = role({
    count: 3,
    crashes: true,
    async start(node) {
      const doc = new Y.Doc()
      const saved = await node.storage.list<Uint8Array>()
      for (const [, update] of saved) Y.applyUpdate(doc, update)
      let nextKey = saved.length
      // Padded keys are listed in the order in which the updates were made.
      doc.on('update', (update) => void node.storage.set(`${nextKey++}`.padStart(6, '0'), update))
      const greeted = new Set<string>()
      node.mesh((socket) => {
        const send = (write: (to: Encoder) => unknown): void => {
          const bytes = encode(write)
          if (bytes.length > 0) socket.send(bytes)
        }
        const forward = (update: Uint8Array, origin: unknown): void => {
          if (origin !== socket) send((to) => sync.writeUpdate(to, update))
        }
        doc.on('update', forward)
        socket.on('close', () => doc.off('update', forward))
        socket.on('message', (bytes) => send((to) => sync.readSyncMessage(createDecoder(bytes), to, doc, socket)))
        if (resyncs || !greeted.has(socket.peer)) send((to) => sync.writeSyncStep1(to, doc))
        greeted.add(socket.peer)
      })
      return doc.getArray<string>()
    },
    actions: {
      insert: (list, draw) => list.insert(draw.integer(0, list.length), [draw.unique()]),
      remove: (list, draw) => list.delete(draw.pick(list.map((_, index) => index))),
    },
    read: (list) => list.toArray(),
  })
  return defineAsyncScenario({ name, roles: { peer }, actions: 100 })
}

export default defineConfig({ scenarios: [yjsScenario('yjs', true), yjsScenario('yjs-no-resync', false)] })
