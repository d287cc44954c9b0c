/** Runs the list as a user's sweep does, with the default faults and checks. */
import { within } from '@testing-library/dom'
import { userEvent } from '@testing-library/user-event'
import { sweepSeeds } from '../../dist/explore/sweep/sweep.js'
import { defineAsyncScenario, outsidePromises, role } from '../../dist/index.js'
import { ACTIONS_PER_RUN, createServer, PAGE } from './list.mjs'

const server = role({
  start(node) {
    const sockets = new Set()
    const { items, handle } = createServer(() => sockets.forEach((socket) => socket.send('changed')))
    node.listen((socket) => sockets.add(socket.on('close', () => sockets.delete(socket))))
    node.serve(handle)
    return items
  },
  read: (items) => items.map(({ title, done, note }) => [title, done, note]),
})

const tab = role({
  browser: 'default',
  page: PAGE,
  async start(_, { document }) {
    const screen = within(document.body)
    await screen.findByText('first')
    return { screen, user: userEvent.setup({ document }), list: document.querySelector('ul') }
  },
  actions: {
    async add({ screen, user }, draw) {
      const title = draw.unique()
      await user.type(screen.getByLabelText('Title'), title)
      await user.click(screen.getByText('Add'))
      await screen.findByText(title)
    },
    toggle: ({ list, user }) => user.click(list.querySelector('input')),
    async edit({ list, user }) {
      const row = within(list.firstElementChild)
      await user.type(row.getByLabelText('Note'), 'abc')
      await user.click(row.getByText('Save'))
    },
  },
  read: ({ list }) =>
    [...list.children].map(({ children: [box, title, note] }) => [title.textContent, box.checked, note.textContent]),
})

export async function openPetrel(actions = ACTIONS_PER_RUN) {
  const scenario = defineAsyncScenario({ name: 'list', roles: { server, tab }, actions })
  await scenario.prepare()
  let nextSeed = 1
  return {
    async run(runs) {
      const request = { settings: scenario.defaults }
      const { failures } = await outsidePromises(() => sweepSeeds(scenario, request, nextSeed, runs))
      if (failures.length > 0) throw new Error(`The list failed with seed ${failures[0].seed}.`)
      nextSeed += runs
    },
  }
}
