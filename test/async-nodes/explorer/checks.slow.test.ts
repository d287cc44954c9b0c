import { describe, expect, test } from 'vitest'
import { createPage, exploreAll, explored, samplePage } from './support.ts'

const explore = (name, variant) => exploreAll(explored(samplePage(name, variant)))

describe('a page fails once', () => {
  test.each([
    [
      'form',
      'ignores the status',
      /^a failed write does not look saved: when POST \/api\/notes fails, .* says nothing/,
    ],
    ['ticks', 'says nothing', /^a failed write does not look saved: when PATCH \/api\/notes\/:id fails/],
    ['ticks', 'only a toast', /^a failed write does not look saved: .* a change that a reload undoes/],
    ['form', 'clears at once', /^a failed write keeps the typed text: .* "petrel\w+" is neither on the page/],
    ['form', 'stays disabled', /^the page survives a failed request: .* button "Add" stays disabled/],
    ['form', 'blank', /^the page survives a failed request: when GET \/api\/notes fails, the page is blank/],
    ['form', 'error boundary', /^the page survives .* replaced by "Error 503", and the typed text is lost/],
    ['form', 'retries without a key', /^a value is stored once: when POST \/api\/notes loses its response, .* 2 times/],
    ['form', 'stays enabled', /^a value is stored once: .* the user presses twice, .* 2 times/],
    ['form', 'spinner', /^the page survives a failed request: .* while it was waiting: "<progress.* stopped trying/],
    ['form', 'clears later', /^a response keeps the typed text: .* keeps typing, the response erases/],
    ['folders', 'buttons, stale', /^a late response leaves no stale data: .* in place of/],
    ['folders', 'links, stale', /^a late response leaves no stale data: .* where a reload shows/],
    ['folders', 'search, stale', /^a late response leaves no stale data: when GET \/api\/notes\?q is answered late/],
    ['rows', 'old list', /^a late response leaves no stale data: when DELETE \/api\/notes\/:id is answered late/],
  ])('%s that has the flaw "%s"', async (name, variant, failure) => {
    const { failures } = await explore(name, variant)
    expect(failures).toEqual([expect.stringMatching(failure)])
  })
})

describe('a page passes', () => {
  test.each([
    ['ticks', 'rolls back'],
    ['ticks', 'rolls back with an alert'],
    ['ticks', 'reveals a message'],
    ['ticks', 'has a message in a shadow tree'],
    ['ticks', 'marks the box'],
    ['ticks', 'retries after a minute'],
    ['folders', 'buttons'],
    ['folders', 'links'],
    ['folders', 'search'],
    ['form', 'correct'],
    ['rows', 'correct'],
  ])('without a warning: %s, "%s"', async (name, variant) => {
    expect(await explore(name, variant)).toMatchObject({ failures: [], warnings: [], doubts: [] })
  })

  test('with a warning, if it shows an error screen in place of data that it could not read', async () => {
    const warning = /^When GET \/api\/notes fails, the screen is replaced by "Something went wrong"/
    expect(await explore('form', 'error page')).toMatchObject({
      failures: [],
      doubts: [],
      warnings: [expect.stringMatching(warning)],
    })
  })
})

test('an error page is one failure, whichever write leads to it', async () => {
  const page = createPage(
    '<h1>Notes</h1><form id="notes"><input><button>Add</button></form><form id="echo"><input><button>Send</button></form>',
    `addEventListener('submit', (event) => {
      event.preventDefault()
      event.target.elements[1].disabled = true
      call('POST', '/' + event.target.id, { text: event.target.elements[0].value }).catch(() => (document.body.innerHTML = 'Crashed'))
    })`,
  )
  const { failures, exploration } = await exploreAll(explored({ page }))
  expect(exploration.writes).toEqual(['POST /api/notes', 'POST /api/echo'])
  expect(failures).toEqual([expect.stringContaining('the screen is replaced by "Crashed"')])
})

test('text that one step has typed is followed into the write of a later click', async () => {
  const page = createPage(
    '<input aria-label="Note"><a href="#help">Help</a><p><button hidden>Go</button></p>',
    `call('GET', '/notes').catch(() => {})
    find('input').oninput = () => (find('button').hidden = false)
    find('button').onclick = () => call('POST', '/notes', { text: find('input').value }).catch(() => toast('Failed'))`,
  )
  expect((await exploreAll(explored({ page }))).failures).toEqual([
    expect.stringMatching(/^a value is stored once: .* twice/),
  ])
})

test('a GraphQL query is a read, although it is a POST', async () => {
  const page = createPage(
    '<h1>Notes</h1><button>Like</button>',
    `call('POST', '/graphql', { query: '{ notes { text } }' }).catch(() => {})
    find('button').onclick = () => call('POST', '/graphql', { query: 'mutation Like { like }' }).catch(() => {})`,
  )
  const { exploration } = await exploreAll(explored({ page }))
  expect(exploration.writes).toEqual(['POST /api/graphql (Like)'])
})

test.each([
  ['only a notice for browsers without scripts', '<noscript>Turn scripts on.</noscript><div></div>', '', 1],
  ['a picture', '<canvas></canvas>', '', 0],
  ['its content after three seconds', '', `setTimeout(() => document.body.append('Hello'), 3000)`, 0],
])('a first page that has %s', async (_, body, script, blankPages) => {
  const { failures } = await exploreAll(explored({ page: createPage(body, script) }))
  expect(failures).toEqual(Array(blankPages).fill(expect.stringMatching(/^the page is not blank/)))
})

describe('an uncaught error', () => {
  const page = () =>
    createPage(
      '<button id="like">Like</button><button id="load">Load</button>',
      `find('#like').onclick = () => undefined.likes
      find('#load').onclick = () => fetch('/api/notes').then((response) => response.json())`,
    )

  test('fails the run that has no fault, and is a warning if it only passes on a failed request', async () => {
    const { failures, warnings } = await exploreAll(explored({ page: page() }))
    expect(failures).toEqual([expect.stringMatching(/^the page throws no error: TypeError: .*'likes'.*app\.js:1/)])
    expect(warnings).toEqual([expect.stringMatching(/^When GET \/api\/notes fails, the page throws SyntaxError/)])
  })

  test('is a doubt if the page has just asked for a size, which a browser would have given it', async () => {
    const script = `find('button').onclick = ({ target }) => [][target.getBoundingClientRect().width - 1].focus()`
    expect(await exploreAll(explored({ page: createPage('<button>Slide</button>', script) }))).toMatchObject({
      failures: [],
      doubts: [expect.stringContaining('It had just asked for a size')],
    })
  })

  test('of its own making fails even then', async () => {
    const script = `find('button').onclick = ({ target }) => { target.getBoundingClientRect(); throw new Error('planted') }`
    const { failures } = await exploreAll(explored({ page: createPage('<button>Slide</button>', script) }))
    expect(failures).toEqual([expect.stringContaining('Error: planted')])
  })

  test('passes if mayFail accepts it', async () => {
    const scenario = explored({ page: page() }, { mayFail: (error) => error.message.includes('likes') })
    expect((await exploreAll(scenario)).failures).toEqual([])
  })
})

test("the scenario's own invariants are checked in each run", async () => {
  const options = {
    always: { 'there are two notes at most': ({ api }) => api.every((notes) => notes.length <= 2) },
    eventually: { 'the page has a clock': ({ tab: [{ document }] }) => document.querySelector('marquee') !== null },
  }
  const { failures } = await exploreAll(explored(samplePage('form', 'correct'), options))
  expect(failures.map((text) => text.split(':')[0]).sort()).toEqual([
    'the page has a clock',
    'there are two notes at most',
  ])
})
