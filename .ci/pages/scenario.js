import assert from 'node:assert'
import { configure, within } from '@testing-library/dom'
import { userEvent } from '@testing-library/user-event'
import { defineAsyncScenario, role } from 'petrel'
import { createServer } from './server.js'

// By default, each failed query prints the whole document.
configure({ getElementError: (message) => Object.assign(new Error(message), { name: 'TestingLibraryElementError' }) })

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

const actions = {
  async add({ screen, user }, draw) {
    const title = draw.unique()
    const field = screen.getByLabelText('Title')
    // The previous title can be in the list before its response has arrived and has enabled the field again.
    while (field.disabled) await new Promise((resolve) => setTimeout(resolve, 50))
    await user.clear(field)
    await user.type(field, title)
    await user[draw.chance(0.3) ? 'dblClick' : 'click'](screen.getByText('Add'))
    await screen.findAllByText(title)
  },
  toggle: ({ rows, user }, draw) => user.click(rows()[draw.pick([...rows().keys()])].firstElementChild),
  async edit({ rows, user }, draw) {
    const row = within(rows()[draw.pick([...rows().keys()])])
    const input = row.getByLabelText('Note')
    const before = input.value
    await user.type(input, 'abc')
    assert.equal(input.value, `${before}abc`, 'the field has lost what was typed')
    await user.click(row.getByText('Save'))
  },
}

export function createScenario(framework, bug = 'none') {
  const tab = role({
    browser: 'default',
    count: 2,
    page: `./${framework}.html`,
    url: `/?bug=${bug}`,
    async start(_, { document }) {
      const screen = within(document.body)
      await screen.findByText('Add')
      const list = document.querySelector('ul')
      return {
        screen,
        user: userEvent.setup({ document, delay: 10, pointerEventsCheck: 0 }),
        rows: () => [...list.children],
      }
    },
    actions,
    read: ({ rows }) =>
      rows().map(({ children: [box, title, note] }) => [title.textContent, box.checked, note.textContent]),
  })
  const exactlyOnce = (rows) => rows.map(([title]) => title)
  return defineAsyncScenario({ name: `${framework}-${bug}`, roles: { server, tab }, exactlyOnce })
}
