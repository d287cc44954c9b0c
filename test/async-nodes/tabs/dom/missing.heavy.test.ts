import { within } from '@testing-library/dom'
import { userEvent } from '@testing-library/user-event'
import { describe, expect, test } from 'vitest'
import { role } from '../../../../index.ts'
import { sized } from '../../../support/extended.ts'
import { define, runWith, sweep } from '../../support.ts'

function scenarioOf(html, tab = {}) {
  const headers = { 'content-type': 'text/html' }
  const web = role({ start: (node) => node.serve(() => new Response(`<!doctype html><body>${html}`, { headers })) })
  return define({ web, tab: role({ browser: 'default', page: 'http://web/', ...tab }) }, { actions: 0 })
}

async function reportOf(html, tab) {
  const { violations, doubts = [], notices = [] } = await runWith(scenarioOf(html, tab))
  expect(violations).toEqual([])
  const nameIn = (text) => /looked for (.*?), which/.exec(text)?.[1] ?? text
  return { doubts: doubts.map(({ problem }) => nameIn(problem)), remarks: notices.map(nameIn) }
}

const script = (code) => `<script>${code}</script>`
const observe = (tag) => script(`new IntersectionObserver(() => {}).observe(document.createElement('${tag}'))`)

describe('a page that uses a missing feature', () => {
  test.each([
    ['document.fonts', script('document.fonts?.ready')],
    ['HTMLImageElement.decode', script('new Image().decode?.()')],
    ['ElementInternals.setFormValue', script(`'setFormValue' in ElementInternals.prototype`)],
    ['Element.checkVisibility', script(`'checkVisibility' in document.body`)],
    ['HTMLElement.oncommand', script('document.body.oncommand = () => {}')],
    ['navigator.geolocation', script('navigator.geolocation')],
    ['URLPattern', script('typeof URLPattern')],
    ['button[commandfor]', '<button commandfor="box"></button>'],
    ['template[shadowrootmode]', '<div><template shadowrootmode="open"></template></div>'],
    [
      'dialog[closedby]',
      `<dialog></dialog>${script(`setTimeout(() => document.querySelector('dialog').setAttribute('closedby', 'any'))`)}`,
    ],
    ['meta[http-equiv=refresh]', '<meta http-equiv="Refresh" content="5">'],
    ['the loading of images', script('new Image().onload = () => {}')],
    ['the loading of images', script(`new Image().addEventListener('load', () => {})`)],
    ['the script https://cdn.example/a.js', '<script src="https://cdn.example/a.js"></script>'],
    ['IntersectionObserver', observe('div')],
    [
      'going back to another document',
      script(`onload = () => location.search ? history.back() : setTimeout(() => (location.search = 'next'))`),
    ],
  ])('is in doubt about %s, unless its role ignores that', async (name, html) => {
    expect(await reportOf(html)).toEqual({ doubts: [name], remarks: [] })
    expect(await reportOf(html, { ignoreMissing: [name] })).toEqual({ doubts: [], remarks: [name] })
  })

  test.each([
    ['img[loading]', '<img loading="lazy">'],
    ['document.startViewTransition', script('document.startViewTransition')],
    [expect.stringContaining('links are not prefetched'), observe('a')],
  ])('gets only a remark about %s', async (name, html) => {
    expect(await reportOf(html)).toEqual({ doubts: [], remarks: [name] })
  })

  test('is UNKNOWN with a remedy, and passes once the feature is ignored', async () => {
    const html = script(`if ('serviceWorker' in navigator) navigator.serviceWorker.register('/worker.js')`)
    expect(await sweep(scenarioOf(html), 3)).toMatchObject({
      verdict: 'unknown',
      reason: expect.stringContaining("add 'navigator.serviceWorker' to the role's ignoreMissing"),
    })
    const ignoring = scenarioOf(html, { ignoreMissing: [/serviceWorker/] })
    expect(await sweep(ignoring, sized(3, 300))).toMatchObject({ verdict: 'ok' })
  })
})

test.each([
  ['a name that Chromium lacks too', script(`document.body.decode; 'width' in document.body; typeof loading`)],
  ['a stand-in of its own', script('window.Worker = class {}; new Worker(); document.fonts = {}; document.fonts')],
  ['its own variables', script('var scheduler = {}; let viewport; function find() {} find(scheduler, viewport)')],
  [
    'a name in an inline handler',
    `<button onclick="track()"></button>${script(`track = () => {}; document.querySelector('button').click()`)}`,
  ],
  ['a link to another program', `<a href="mailto:a@example.com"></a>${script(`document.querySelector('a').click()`)}`],
])('nothing is reported about %s', async (_, html) => {
  expect(await reportOf(html)).toEqual({ doubts: [], remarks: [] })
})

test('Testing Library can use a popover and a form with odd fields, and its own probes are not reported', async () => {
  const fields = ['style', 'id', 'children', 'parentElement'].map(
    (name) => `<input name="${name}" aria-label="${name}">`,
  )
  const html = `<button popovertarget="form">New</button><form id="form" popover>${fields.join('')}</form>`
  async function start(node, { document }) {
    const seen = []
    const [screen, user] = [within(document.body), userEvent.setup({ document })]
    const countFields = () => seen.push(screen.queryAllByRole('textbox').length)
    for (const close of [() => user.keyboard('{Escape}'), () => user.click(document.body)]) {
      await user.click(screen.getByRole('button'))
      await user.type(screen.getByRole('textbox', { name: 'style' }), 'a')
      countFields()
      await close()
      countFields()
    }
    expect([...seen, document.querySelector('#form').style.value]).toEqual([4, 0, 4, 0, 'aa'])
    node.note('checked')
  }
  const { violations, doubts = [], notices = [], trace } = await runWith(scenarioOf(html, { start }))
  expect([...violations, ...doubts, ...notices]).toEqual([])
  expect(trace.events.flatMap(({ notes }) => notes.map(({ event }) => event))).toContain('checked')
})
