import { describe, expect, test } from 'vitest'
import { role } from '../../../index.ts'
import { simulate } from '../../../runner/vitest/simulate.ts'
import { createPage, exploreAll, explored, samplePage, sweepWhole } from './support.ts'

const failuresOf = async (page, options) => (await exploreAll(explored({ page }, options))).failures
const sweep = (tab, options) => simulate(explored(tab, options), {}, 'test')
const unknown = (reason) => ({ verdict: 'unknown', reason: expect.stringMatching(reason) })
const PASS = { verdict: 'ok' }

describe('after a failed read', () => {
  const LIST = '<h1>Notes</h1><button>Refresh</button><p role="status"></p><ul></ul>'
  const scriptOf = (onFailure) => `
    const status = document.querySelector('p')
    async function load() {
      status.textContent = 'Loading…'
      const response = await fetch('/api/notes')
      const notes = response.ok ? await response.json() : undefined
      if (notes === undefined) { ${onFailure}; return }
      document.querySelector('ul').innerHTML = notes.map(({ text }) => '<li>' + text + '</li>').join('')
      status.textContent = ''
    }
    document.querySelector('button').onclick = load
    load()`
  const listPage = (onFailure) => createPage(LIST, scriptOf(onFailure))
  const SAY = `status.textContent = 'Could not load the notes.'`
  const ENDLESS = expect.stringMatching(/^the page survives .* while it was waiting: "Loading…", and it has stopped/)

  test.each([
    ['TypeError', 'notes.length'],
    ['ReferenceError', 'showError()'],
    ['RangeError', 'new Date(notes).toISOString()'],
  ])('a page that throws a %s fails, even with a message', async (name, code) => {
    expect(await failuresOf(listPage(`${SAY}; ${code}`))).toEqual([
      expect.stringContaining(`the page throws no error: when GET /api/notes fails, the page throws ${name}`),
    ])
  })

  test('mayFail accepts the error, but not the endless loading that follows from it', async () => {
    const options = { mayFail: ({ name }) => name === 'TypeError' }
    expect(await failuresOf(listPage(`${SAY}; notes.length`), options)).toEqual([])
    expect(await failuresOf(listPage('notes.length'), options)).toEqual([ENDLESS])
  })

  test.each([
    ['does nothing', ''],
    ['has only a clock', 'setInterval(() => {}, 1000)'],
    ['has only shown a passing message', `toast('Failed')`],
  ])('a page that keeps loading and %s fails', async (_, onFailure) => {
    expect(await failuresOf(listPage(onFailure))).toEqual([ENDLESS])
  })

  test('so does a page from a server, whose response comes before it has loaded', async () => {
    const html = `<!doctype html>${LIST}<script>${scriptOf('')}</script>`.replace('<button>', '<button hidden>')
    const answer = ({ url }) =>
      url.endsWith('/notes') ? Response.json([]) : new Response(html, { headers: { 'content-type': 'text/html' } })
    const web = role({ start: (node) => node.serve(answer) })
    const tab = role({ browser: 'default', page: 'http://web/', explore: true })
    expect(await failuresOf('unused', { roles: { web, tab } })).toEqual([ENDLESS])
  })

  test('a deliberate placeholder can be accepted', async () => {
    expect(await sweep({ page: listPage('') }, { known: ['while it was waiting'] })).toMatchObject(PASS)
  })

  test('a page that may try again much later is UNKNOWN', async () => {
    const page = listPage('setTimeout(load, 300_000)')
    expect(await sweep({ page })).toMatchObject(unknown(/A pending timer may change that.* within a minute/))
  })

  test.each([
    ['says so', SAY],
    ['tries again', 'setTimeout(load, 30_000)'],
    ['says so, and throws an error of its own', `${SAY}; throw new Error('status 503')`],
  ])('a page that %s passes', async (_, onFailure) => {
    expect(await sweepWhole(explored({ page: listPage(onFailure) }))).toMatchObject(PASS)
  })
})

describe('a write is UNKNOWN', () => {
  const formPage = (send, { locks = true, field = '<input aria-label="Note">' } = {}) =>
    createPage(
      `<form>${field}<button>Add</button></form>`,
      `call('GET', '/notes').catch(() => {})
      const [input, button] = find('form').elements
      find('form').onsubmit = async (event) => {
        event.preventDefault()
        button.disabled = ${locks}
        await ${send}.then(() => toast('Saved'), () => toast('Failed'))
        button.disabled = false
      }`,
    )
  const SAVE = `call('POST', '/notes', { text: input.value })`

  test('if no reload shows its effect, unless it is skipped', async () => {
    const page = createPage(
      '<button>Like</button>',
      `call('GET', '/notes').catch(() => {}); find('button').onclick = () => fetch('/api/echo', { method: 'POST' })`,
    )
    expect(await sweep({ page })).toMatchObject(unknown(/no reload shows .* add 'POST \/api\/echo fails' to explore/))
    expect(await sweepWhole(explored({ page, explore: { skip: ['POST /api/echo', 'GET /gone'] } }))).toMatchObject({
      ...PASS,
      warnings: expect.arrayContaining([
        'explore.skip leaves out: POST /api/echo fails.',
        'The entry GET /gone of explore.skip matched nothing.',
      ]),
    })
  })

  test('if it is sent twice and no response shows what was stored, but not if it is sent once', async () => {
    const send = `call('POST', '/echo', { text: input.value })`
    expect(await sweep({ page: formPage(send, { locks: false }) })).toMatchObject(unknown(/the page sends it again/))
    expect(await sweepWhole(explored({ page: formPage(send) }))).toMatchObject(PASS)
  })

  test('if the typed text never left the page', async () => {
    const page = formPage(`call('POST', '/echo', { text: input.vlaue })`)
    expect(await sweep({ page })).toMatchObject(unknown(/^POST \/api\/echo was not judged, .* never left the page/))
    expect(await sweep({ page, explore: { skip: ['POST /api/echo has no typed text'] } })).toMatchObject(PASS)
  })

  test('but not if the text is in its address', async () => {
    const page = formPage(`call('POST', '/echo?text=' + input.value)`)
    expect(await sweepWhole(explored({ page }))).toMatchObject(PASS)
  })

  test('if the sweep is too short to reach one of its changes', async () => {
    const scenario = explored({ page: formPage(SAVE) })
    expect(await simulate(scenario, { runs: 2 }, 'test')).toMatchObject(
      unknown(/no run has judged what happens when POST/),
    )
    expect(await sweepWhole(scenario)).toMatchObject(PASS)
  })

  test('if its form could not be sent', async () => {
    const page = formPage(SAVE, { field: '<input aria-label="Code" pattern="x\\d" required>' })
    expect(await sweep({ page })).toMatchObject(unknown(/The form of button "Add" on \/ was never judged/))
    expect(await sweep({ page, explore: { values: { Code: 'x1' } } })).toMatchObject(PASS)
  })

  test.each([
    [403, /the server always refused it, with 403/],
    [500, /was answered with 500 without any fault/],
  ])('if the server answers it with %i', async (status, reason) => {
    const page = formPage(`${SAVE}.then(() => call('POST', '/${status}').catch(() => {}))`)
    expect(await sweep({ page })).toMatchObject(unknown(reason))
    expect(await sweep({ page, explore: { skip: ['POST /api/:id'] } })).toMatchObject(PASS)
  })
})

test('a late response that changes what may be a log is UNKNOWN, unless it is skipped', async () => {
  const tab = samplePage('folders', 'buttons, log')
  expect(await sweep(tab)).toMatchObject(unknown(/the page shows "The last to arrive: \w+" in place of/))
  expect(await sweep({ ...tab, explore: { skip: [/is answered late$/] } })).toMatchObject(PASS)
})

test('a form that removes only the text that it has sent passes', async () => {
  expect(await sweepWhole(explored(samplePage('form', 'correct')))).toMatchObject(PASS)
})
