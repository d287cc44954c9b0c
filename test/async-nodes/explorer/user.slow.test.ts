import { readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { simulate } from '../../../runner/vitest/simulate.ts'
import { createPage, explored, walk } from './support.ts'

/** Each button sends a write that is named after it, in letters only, so that the name is not taken for an id. */
const REPORT_CLICKS = `addEventListener('click', ({ target }) => target.localName === 'button' && call('POST', '/echo/' + target.textContent.replaceAll(/\\W/g, '')))`
const writeOf = (name) => `POST /api/echo/${name.replaceAll(/\W/g, '')}`

describe('the user', () => {
  test('clicks what a person can click, and nothing else', async () => {
    const html = readFileSync(new URL('pages/controls.html', import.meta.url), 'utf8')
    const clickable = [...html.matchAll(/>(yes: [^<]*)</g)].map(([, name]) => writeOf(name))
    const { writes } = await walk(explored({ page: createPage(html, REPORT_CLICKS) }))
    expect([...writes].sort()).toEqual(clickable.sort())
  })

  test('obeys the style sheets of a build and of a link', async () => {
    const body = `<link rel="stylesheet" href="/linked.css"><script type="module" src="/main.js"></script>
      <button class="built">built</button><button class="linked">linked</button><button>shown</button>`
    const files = {
      'package.json': '{ "type": "module" }',
      'main.js': `import './built.css'\nconst call = (method, path) => fetch('/api' + path, { method })\n${REPORT_CLICKS}`,
      'built.css': '.built { display: none }',
      'public/linked.css': '.linked { visibility: hidden }',
      'index.html': `<!doctype html><body>${body}`,
    }
    expect((await walk(explored({ page: createPage('', '', files) }))).writes).toEqual([writeOf('shown')])
  })

  test('stays within an open menu or dialog, and returns for its other items', async () => {
    const script = `${REPORT_CLICKS}
      const setOpen = (isOpen) => {
        find('[role=menu]').hidden = !isOpen
        find('main').setAttribute('aria-hidden', isOpen)
        document.body.style.pointerEvents = isOpen ? 'none' : ''
      }
      find('[role=button]').addEventListener('pointerdown', () => setOpen(true))
      find('[role=menu]').addEventListener('click', () => setOpen(false))
      find('button').addEventListener('click', () => find('[role=menu]').hidden || undefined.coveredByTheMenu)`
    const body = `<main><span role="button">More</span><button>behind</button></main>
      <div role="menu" hidden style="pointer-events: auto"><button role="menuitem">pin</button><button role="menuitem">share</button></div>`
    const summary = await simulate(explored({ page: createPage(body, script) }), {}, 'test')
    expect(summary.failures).toEqual([])
    expect([...summary.exploration.writes].sort()).toEqual(['behind', 'pin', 'share'].map(writeOf))
  })

  test('follows the links of its origin, opens the starts, and leaves alone what it must avoid', async () => {
    const body = `<a href="/jobs/7">Job</a><a href="/admin">Settings</a><a href="https://example.com/">Elsewhere</a>
      <a href="/report.csv" download>Report</a><button>Delete account</button><button>save</button>`
    const explore = { starts: ['/hidden'], avoid: ['delete ACCOUNT', /^\/admin/] }
    const { screens, writes } = await walk(explored({ page: createPage(body, REPORT_CLICKS), explore }))
    expect([...screens].sort()).toEqual(['/', '/hidden', '/jobs/:id'])
    expect(writes).toEqual([writeOf('save')])
  })

  const FORM = `<form>
    <input name="name" minlength="12" required><input type="email" required><input type="number" min="10" required>
    <input type="date" max="2030-01-01" required><select required><option value="">-</option><option>a</option></select>
    <input type="radio" name="size" required><input type="radio" name="size"><input type="checkbox" required>
    <label>Postal code <input pattern="\\d{5}" required></label><div contenteditable><p></p></div>
    <span role="combobox">Colour</span><ul role="listbox" hidden><li role="option">red</li></ul><button disabled>Send</button>
  </form>`
  const SEND_WHOLE_FORM = `
    find('[role=combobox]').onclick = () => (find('ul').hidden = false)
    find('li').onclick = () => ((find('ul').hidden = true), (find('button').disabled = find('p').textContent === ''))
    find('form').onsubmit = (event) => (event.preventDefault(), call('POST', '/echo', {}))`

  test('fills every kind of field, with the given values', async () => {
    const explore = { values: { 'postal code': '12345' } }
    const { writes } = await walk(explored({ page: createPage(FORM, SEND_WHOLE_FORM), explore }))
    expect(writes).toEqual(['POST /api/echo'])
  })

  test('lists a form that it could not send', async () => {
    const exploration = await walk(explored({ page: createPage(FORM, SEND_WHOLE_FORM) }))
    expect(exploration).toMatchObject({ writes: [], unsentForms: ['button "Send" on /'] })
  })

  test('leaves out the optional fields of a form that has refused them', async () => {
    const body = '<form><input required><input pattern="\\d+"><button>Send</button></form>'
    const script = `find('form').onsubmit = (event) => (event.preventDefault(), call('POST', '/echo', {}))`
    expect((await walk(explored({ page: createPage(body, script) }))).writes).toEqual(['POST /api/echo'])
  })

  test('treats a dialog without a form as one', async () => {
    const body =
      '<button id="new">New</button><div role="dialog" hidden><input aria-label="Title"><button id="save">Save</button></div>'
    const script = `find('#new').onclick = () => (find('div').hidden = false)
      find('#save').onclick = () => find('input').value && call('POST', '/echo', {})`
    expect((await walk(explored({ page: createPage(body, script) }))).writes).toEqual(['POST /api/echo'])
  })

  test('copies to the clipboard, and runs a classic script that another bundler has put beside its modules', async () => {
    const files = {
      'index.html':
        '<button>copy</button><script src="helpers.js"></script><script type="module" src="main.js"></script>',
      'main.js': `const { clipboard } = navigator
        find('button').onclick = () => clipboard.writeText('copied').then(async () => call('POST', '/echo/' + await clipboard.readText()))`,
    }
    expect((await walk(explored({ page: createPage('', '', files) }))).writes).toEqual([writeOf('copied')])
  })

  test('tells buttons without a name apart by their icons', async () => {
    const body = ['pen', 'bin'].map((name) => `<button value="${name}"><i class="icon-${name}"></i></button>`).join('')
    const script = `addEventListener('click', ({ target }) => call('POST', '/echo/' + target.value))`
    expect((await walk(explored({ page: createPage(body, script) }))).writes).toEqual(['pen', 'bin'].map(writeOf))
  })

  test('clicks a row that has no role, but a hand as its cursor', async () => {
    const body = '<style>.row { cursor: pointer }</style><div class="row">Open</div><div>Text</div>'
    const script = `addEventListener('click', ({ target }) => call('POST', '/echo/' + target.textContent))`
    expect((await walk(explored({ page: createPage(body, script) }))).writes).toEqual([writeOf('Open')])
  })

  test('begins again with its session after a sign-out, whatever that button is called', async () => {
    const script = `${REPORT_CLICKS}
      const showLogin = () => {
        find('main').innerHTML = '<form><input type="password" aria-label="Kennwort" /><button>Anmelden</button></form>'
        history.pushState(null, '', '/anmeldung')
      }
      find('button').addEventListener('click', () => setTimeout(() => (localStorage.clear(), showLogin())))
      if (localStorage.token === undefined) showLogin()`
    const page = createPage('<main><button>Abmelden</button><button>Merken</button></main>', script)
    const { writes, unsentForms } = await walk(explored({ page, localStorage: { token: 'valid' } }))
    expect(writes).toEqual(['Abmelden', 'Merken'].map(writeOf))
    expect(unsentForms).toEqual([])
  })

  test('lists the controls that it has left out, such as the days of a calendar', async () => {
    const names = Array.from({ length: 20 }, (_, index) => String.fromCodePoint(0x4e00 + index))
    const page = createPage(names.map((name) => `<button>${name}</button>`).join(''))
    expect((await walk(explored({ page }))).unusedControls).toContain(`button "${names.at(-1)}" on /`)
  })
})

describe('a sweep is UNKNOWN', () => {
  const LOGIN = '<form><input name="user"><input name="password" type="password"><button>Log in</button></form>'
  const LOG_IN = `
    const showNotes = () => {
      document.body.innerHTML = '<button>Like</button>'
      find('button').onclick = () => call('POST', '/echo', {}).catch(() => toast('Failed'))
    }
    if (sessionStorage.user) showNotes()
    else find('form').onsubmit = (event) => {
      event.preventDefault()
      const logIn = call('POST', '/session', Object.fromEntries(new FormData(event.target)))
      logIn.then(() => ((sessionStorage.user = 'a'), showNotes()), () => toast('Wrong'))
    }`
  const sweep = (tab) => simulate(explored(tab), {}, 'test')

  test.each([
    ['without any request', '<button>Count</button>', '', 'no step of the user sent a request'],
    ['behind a login', LOGIN, LOG_IN, 'the user met a form with a password'],
    [
      'if every write is refused',
      '<button>Like</button>',
      `call('GET', '/notes'); find('button').onclick = () => fetch('/api/403', { method: 'POST' })`,
      'the server refused every write, such as POST /api/:id with 403',
    ],
  ])('%s', async (_, body, script, reason) => {
    expect(await sweep({ page: createPage(body, script) })).toMatchObject({
      verdict: 'unknown',
      reason: expect.stringContaining(reason),
    })
  })

  test('if only the public part was reached, unless the login is avoided', async () => {
    const script = `${LOG_IN}
      find('aside button').onclick = () => call('POST', '/echo', {}).catch(() => toast('Failed'))`
    const page = createPage(`${LOGIN}<aside><button>Vote</button></aside>`, script)
    expect((await sweep({ page })).reason).toContain('did not get past the password form at /')
    expect((await sweep({ page, explore: { avoid: ['Log in'] } })).verdict).toBe('ok')
  })

  test('if start never returns', async () => {
    const summary = await sweep({ page: createPage(LOGIN, LOG_IN), start: () => new Promise(() => {}) })
    expect(summary).toMatchObject({ verdict: 'unknown', reason: expect.stringContaining('never became ready') })
  })

  function start(_, { document }) {
    if (document.querySelector('form') === null) return
    document.querySelector('[type=password]').value = 'secret'
    document.querySelector('button').click()
  }

  test.each([
    ['start', { start }, ['POST /api/echo']],
    ['storage', { sessionStorage: { user: 'a' } }, ['POST /api/echo']],
    ['values', { explore: { values: { password: 'secret' } } }, ['POST /api/session', 'POST /api/echo']],
  ])('but not after a login by %s', async (_, login, writes) => {
    const summary = await sweep({ page: createPage(LOGIN, LOG_IN), ...login })
    expect(summary).toMatchObject({ verdict: 'ok', exploration: { writes } })
  })
})
