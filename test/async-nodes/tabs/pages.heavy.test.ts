import { existsSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { within } from '@testing-library/dom'
import { userEvent } from '@testing-library/user-event'
import { describe, expect, test } from 'vitest'
import { role } from '../../../index.ts'
import { failureReport } from '../../../reports/failure/failure.ts'
import { storyOf } from '../../../reports/failure/story.ts'
import { PLAIN } from '../../../reports/text/style.ts'
import { ROOT } from '../../support/compiler.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { define, runWith, sleep, sweep } from '../support.ts'

const HTML = '<!doctype html><body><script type="module" src="/main.js"></script></body>'

/** A project that has the packages of this one. */
function createProject(files) {
  const folder = temporaryFolder({ 'package.json': '{ "type": "module" }', 'index.html': HTML, ...files })
  symlinkSync(join(ROOT, 'node_modules'), join(folder, 'node_modules'), 'junction')
  return folder
}

/** A page that needs no build, as another bundler leaves it. */
const builtPage = (script, body = '') =>
  join(
    createProject({ 'index.html': `<!doctype html><body>${body}<script src="app.js"></script>`, 'app.js': script }),
    'index.html',
  )

const tabOf = (page, options = {}) => role({ browser: 'default', page, ...options })
const notesIn = ({ trace }) => trace.events.flatMap(({ notes }) => notes.map(({ event }) => event))
const summariesOf = ({ violations }) => violations.map(({ summary }) => summary)
const api = role({
  start(node) {
    const items = []
    node.serve(async (request) => {
      if (request.method === 'POST') items.push(await request.text())
      return Response.json(items)
    })
    return items
  },
  read: (items) => items,
})

async function runPage(tab, { faults = [], actions = undefined } = {}) {
  return await runWith(define({ api, tab }, { actions: actions?.length ?? 0, longOutages: false }), { faults, actions })
}

describe('the build', () => {
  const VITE_CONFIG = `
    import { writeFileSync } from 'node:fs'
    const uploader = { name: 'uploader', writeBundle: () => writeFileSync('uploaded', ''), closeBundle: () => writeFileSync('uploaded', '') }
    const greeter = { name: 'greeter', transform: (code) => code.replace('GREETING', '"hello"') }
    export default { plugins: [uploader, [greeter]], resolve: { alias: { '@': import.meta.dirname + '/src' } } }`
  const MAIN = `
    import './style.css'
    import title from '@/title.txt?raw'
    import { track } from 'analytics'
    const { late } = await import('@/late.ts')
    const { theme } = await (await fetch('/settings.json')).json()
    console.log([GREETING, title, import.meta.env.VITE_API, late, theme, track(), typeof process].join())`

  test("uses the project's configuration, and runs no plugin that writes", async () => {
    const folder = createProject({
      'vite.config.js': VITE_CONFIG,
      '.env': 'VITE_API=/api',
      'main.js': MAIN,
      'style.css': 'body { color: teal }',
      'src/title.txt': 'title',
      'src/late.ts': 'export const late: number = 1',
      'public/settings.json': '{ "theme": "dark" }',
      'quiet.js': 'export const track = () => "substitute"',
    })
    const tab = tabOf(join(folder, 'index.html'), { modules: { analytics: join(folder, 'quiet.js') } })
    expect(notesIn(await runPage(tab))).toContain('hello,title,/api,1,dark,substitute,undefined')
    expect(existsSync(join(folder, 'uploaded'))).toBe(false)
  })

  test('gives assets as addresses under its base, and can replace a component', async () => {
    const folder = createProject({
      'vite.config.js': "export default { base: '/shop/', build: { assetsInlineLimit: 0 } }",
      'main.js': `import sound from './ding.mp3'
        import Sorter from './sorter.js?worker'
        import toast from './Toast.vue'
        console.log([import.meta.env.BASE_URL, sound, typeof Sorter, toast].join())`,
      'ding.mp3': 'ID3',
      'sorter.js': 'postMessage(1)',
      'Toast.vue': '<template />',
      'toast.js': 'export default "substitute"',
    })
    const modules = { [join(folder, 'Toast.vue')]: join(folder, 'toast.js') }
    expect(notesIn(await runPage(tabOf(join(folder, 'index.html'), { modules })))).toContainEqual(
      expect.stringMatching(/^\/shop\/,\/shop\/assets\/ding-[\w-]+\.mp3,function,substitute$/),
    )
  })

  test("fails with Vite's message", async () => {
    const page = join(createProject({ 'main.js': "import './missing.js'" }), 'index.html')
    await expect(runPage(tabOf(page))).rejects.toThrow(/Vite could not build[^]*missing\.js/)
  })

  test('says how to install a missing peer', async () => {
    const page = join(temporaryFolder({ 'index.html': HTML }), 'index.html')
    await expect(runPage(tabOf(page))).rejects.toThrow('npm install --save-dev jsdom')
  })

  test('refuses a jsdom whose internals it does not know', async () => {
    const files = { 'index.html': HTML, 'node_modules/jsdom/package.json': '{}', 'node_modules/jsdom/index.js': '' }
    const page = join(temporaryFolder(files), 'index.html')
    await expect(runPage(tabOf(page))).rejects.toThrow('Pages do not work with this version of jsdom')
  })

  test("lets a report name the line of the user's module", async () => {
    const store = `export async function save(item) {
      await fetch('/items', { method: 'POST', body: item, signal: AbortSignal.timeout(5000) })
    }`
    const page = join(createProject({ 'store.js': store }), 'store.js')
    const tab = tabOf(page, { actions: { save: ({ exports }, draw) => exports.save(draw.unique()) } })
    // The page never retries, but Chromium does.
    const options = { exactlyOnce: (items) => items, gateway: false }
    const [failure] = (await sweep(define({ api, tab }, options), 30)).failures
    expect(failureReport(storyOf(failure), PLAIN)).toMatch(/took effect 2 times[^]*POST \/items.*\s+\S*store\.js:2/)
  })

  test('lets a report name the line of a request that has waited for a connection', async () => {
    const script = `for (let count = 0; count < 6; count++) fetch('/items')
      fetch('/last').then(() => null.x)`
    const [failure] = (await sweep(define({ api, tab: tabOf(builtPage(script)) }, { actions: 0 }), 1)).failures
    expect(failureReport(storyOf(failure), PLAIN)).toMatch(/GET \/last\s+\S*app\.js:2/)
  })
})

describe('a page', () => {
  test('has a realm of its own at each load', async () => {
    const page = builtPage(`console.log('sees ' + [window.mark, [].mark, document.body.mark, window === globalThis])
      window.mark = Array.prototype.mark = HTMLElement.prototype.mark = 1`)
    const notes = notesIn(
      await runPage(tabOf(page, { count: 2 }), { faults: [{ kind: 'reload', node: 'tab1', atMs: 1000 }] }),
    )
    expect(notes.filter((note) => note.startsWith('sees'))).toEqual(Array(3).fill('sees ,,,true'))
  })

  test('keeps its address across a reload, and loads again when it navigates', async () => {
    const page = builtPage(`console.log('at ' + location.pathname)
      if (location.pathname === '/start') history.pushState(null, '', '/pushed')
      else if (location.pathname === '/pushed') location.href = '/assigned'`)
    const result = await runPage(tabOf(page, { url: '/start' }), {
      faults: [{ kind: 'reload', node: 'tab', atMs: 1000 }],
    })
    expect(notesIn(result).filter((note) => note.startsWith('at'))).toEqual(['at /start', 'at /pushed', 'at /assigned'])
  })

  test('gets the events of its tab, and can load a chunk', async () => {
    const folder = createProject({
      'index.html':
        '<script>addEventListener("offline", () => console.log("online: " + navigator.onLine))</script><script defer src="/app.js"></script>',
      'app.js': 'document.head.append(Object.assign(document.createElement("script"), { src: "/chunk.js" }))',
      'chunk.js': 'console.log("chunk")',
    })
    const faults = [{ kind: 'offline', node: 'tab', atMs: 1000, forMs: 100 }]
    expect(notesIn(await runPage(tabOf(join(folder, 'index.html')), { faults }))).toEqual(
      expect.arrayContaining(['chunk', 'online: false']),
    )
  })

  test.each([
    ['a listener', 'addEventListener("load", () => null.x)'],
    ['a timer', 'setTimeout(() => null.x)'],
    ['a promise', 'Promise.resolve().then(() => null.x)'],
  ])('fails the run with an error of %s', async (_, script) => {
    expect(summariesOf(await runPage(tabOf(builtPage(script))))).toEqual([expect.stringContaining('TypeError')])
  })

  test('can handle its own rejections', async () => {
    const script = 'addEventListener("unhandledrejection", (event) => event.preventDefault()); Promise.reject(1)'
    expect(summariesOf(await runPage(tabOf(builtPage(script))))).toEqual([])
  })

  test.each([
    ['new Worker("sum.js")', /looked for Worker.*one that does the work itself/],
    ['new SVGFEBlendElement()', /looked for SVGFEBlendElement.*with the modules option/],
  ])('is told what to do about %s', async (script, message) => {
    expect(summariesOf(await runPage(tabOf(builtPage(script))))).toEqual([expect.stringMatching(message)])
  })

  test('leads its report with a feature that it has looked for in vain', async () => {
    const tab = tabOf(builtPage('if (!("serviceWorker" in navigator)) throw new Error("no sync")'))
    const [failure] = (await sweep(define({ api, tab }, { actions: 0 }), 1)).failures
    expect(failureReport(storyOf(failure), PLAIN).split('\n')[1]).toMatch(
      /MISSING +The code looked for navigator\.serviceWorker/,
    )
  })
})

describe('the user of a page', () => {
  const SHOW_ITEMS = `fetch('/items').then((response) => response.json()).then(() => (document.title = 'loaded'), () => {})`
  const refuse = (skip) => ({
    kind: 'http-error',
    status: 502,
    forMs: 0,
    atMs: 0,
    aim: { type: 'request', role: 'tab', skip },
  })

  test('reloads it if it has failed to load, but not after a later failure', async () => {
    const eventually = { loaded: ({ tab: [{ document }] }) => document.title === 'loaded' }
    const run = (script, fault) =>
      runWith(define({ api, tab: tabOf(builtPage(script)) }, { actions: 0, eventually }), { faults: [fault] })
    expect(summariesOf(await run(SHOW_ITEMS, refuse(0)))).toEqual([])
    const later = `fetch('/items'); setTimeout(() => ${SHOW_ITEMS}, 2000)`
    expect(summariesOf(await run(later, refuse(1)))).toEqual(['the invariant returned false'])
  })

  test('sees the document below the headline if nothing catches a failed query', async () => {
    const start = (_, { document }) => within(document.body).getByText('Never shown')
    const [{ summary, because }] = (await runPage(tabOf(builtPage('', '<p>Welcome</p>'), { start }))).violations
    expect(summary).toContain('Never shown')
    expect(summary).not.toContain('Welcome')
    expect(because.join()).toContain('Welcome')
  })

  test('is not shown the whole document if start waits in vain', async () => {
    const start = (_, { document }) => within(document.body).findByText('Never shown')
    const scenario = define({ api, tab: tabOf(builtPage(SHOW_ITEMS), { start }) }, { actions: 0, maxRecoveryMs: 3000 })
    const [summary] = summariesOf(await runWith(scenario, { faults: [refuse(0)] }))
    expect(summary).toMatch(/tab: start failed.*Never shown/)
    expect(summary).not.toContain('<body>')
  })

  test.each([
    ['{}', [expect.stringContaining('on a dead connection')]],
    ['{ signal: AbortSignal.timeout(5000) }', []],
    ['{ keepalive: true }', []],
  ])('must not wait for a dead request with the options %s', async (options, summaries) => {
    const tab = tabOf(builtPage(`fetch('/items', ${options}).catch(() => {})`))
    const faults = [{ kind: 'dead-connection', node: 'tab', atMs: 0, aim: { type: 'request', role: 'tab' } }]
    const scenario = define({ api, tab }, { actions: 0, maxSilenceMs: 10_000 })
    expect(summariesOf(await runWith(scenario, { faults }))).toEqual(summaries)
  })

  test('never begins an action while another is pending', async () => {
    const log = []
    const act = async () => {
      log.push('begins')
      await sleep(15_000)
      log.push('ends')
    }
    const tab = tabOf(builtPage(''), { actions: { act } })
    const scenario = define({ api, tab }, { actions: 2, longOutages: false })
    await scenario.prepare()
    log.length = 0
    await runWith(scenario, {
      actions: [
        [0, 'tab', 'act', 600],
        [0, 'tab', 'act', 700],
      ],
    })
    expect(log).toEqual(['begins', 'ends', 'begins', 'ends'])
  })

  test.each([
    ['Saved', [], []],
    ['Saved', [{ kind: 'pause', node: 'api', atMs: 900, forMs: 1500 }], []],
    ['Never shown', [], [expect.stringContaining('Unable to find an element')]],
  ])('waits for "%s" with Testing Library, under %j', async (text, faults, summaries) => {
    const script = `document.querySelector('button').onclick = () => fetch('/items').then(() => document.body.append('Saved'))`
    const save = async ({ document }) => {
      const screen = within(document.body)
      await userEvent.setup({ document }).click(screen.getByRole('button'))
      await screen.findByText(text, { exact: false })
    }
    const tab = tabOf(builtPage(script, '<button>Go</button>'), { actions: { save } })
    expect(summariesOf(await runPage(tab, { faults, actions: [[0, 'tab', 'save', 1000]] }))).toEqual(summaries)
  })
})

describe('node.import', () => {
  test.each([
    ['a style sheet', "import './style.css'"],
    ['a component', "import './List.vue'"],
    ['the DOM', "document.createElement('div')"],
  ])('says to use page when it meets %s', async (_, code) => {
    const folder = temporaryFolder({ 'main.mjs': code, 'style.css': '', 'List.vue': '<template />' })
    const tab = role({ browser: 'default', start: (node) => node.import(join(folder, 'main.mjs')) })
    expect(summariesOf(await runPage(tab))).toEqual([expect.stringContaining("page: './index.html'")])
  })

  test.each(['vi', 'jest'])('reports a %s.mock that has no effect', async (runner) => {
    const start = `export default (node) => node.import('./api.mjs')\nfunction never() {\n  ${runner}.mock('./api.mjs')\n  ${runner}.mock('./unused.mjs')\n}`
    const folder = temporaryFolder({ 'start.mjs': start, 'api.mjs': '', 'unused.mjs': '' })
    const { warnings } = await sweep(define({ app: role({ start: join(folder, 'start.mjs') }) }, { actions: 0 }), 1)
    expect(warnings.filter((text) => text.includes('mock'))).toEqual([
      expect.stringContaining(`${runner}.mock('./api.mjs') has no effect`),
    ])
  })
})

test('a page whose server listens on another port is told of the refused port, and loads with a url', async () => {
  const server = "import { createServer } from 'node:http'\ncreateServer((_, response) => response.end()).listen(3000)"
  const services = { api: { run: join(createProject({ 'server.mjs': server }), 'server.mjs') } }
  const page = builtPage("const load = () => fetch('/me').catch(() => setTimeout(load, 1000)); load()")
  const sweepAt = (options) => {
    const tab = tabOf(page, { ...options, actions: { click: ({ document }) => document.body.click() } })
    return sweep(define({ tab }, { services, actions: 1, longOutages: false }), 1)
  }
  const { verdict, reason } = await sweepAt({})
  expect(verdict).toBe('unknown')
  expect(reason).toContain('Nothing listens on port 80 of api')
  expect(await sweepAt({ url: 'http://api:3000/' })).toMatchObject({ verdict: 'ok' })
})
