/** Takes Petrel as an argument, so that tests and the configuration file can each pass their own import of it. */
export function todoScenario({ defineAsyncScenario, role }, flaw, options = {}) {
  const server = role({
    async start(node) {
      const { startServer } = await node.import('./todo.mjs')
      const state = await startServer(node.storage, flaw)
      node.listen(state.accept)
      return state
    },
    read: (state) => state.items,
  })
  const device = role({
    count: 3,
    async start(node) {
      const { startDevice } = await node.import('./todo.mjs')
      return startDevice(() => new WebSocket('ws://server'), flaw)
    },
    actions: { add: (list, draw) => list.add(draw.unique()) },
    read: (list) => list.list(),
  })
  return defineAsyncScenario({
    name: 'todo',
    roles: { server, device },
    actions: 6,
    exactlyOnce: (items) => items,
    // No version has a heartbeat.
    maxSilenceMs: false,
    ...options,
  })
}
