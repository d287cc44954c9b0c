/** The probes of what the HTML and Fetch standards demand and jsdom lacks. `probes.mjs` describes their form. */

const WAIT = 'const wait = (ms) => new Promise((resolve) => setTimeout(resolve, ms));'
/** Runs the body of an async function after the load. Its value, if any, is the result. */
const run = (body) =>
  `<script>${WAIT} addEventListener('load', () => setTimeout(async () => {
    window.result = await (async () => { ${body} })().catch(String) }, 20))</script>`
/** Runs `first` in the first load, which must navigate, and `second` in the next. */
const twice = (first, second) => run(`if (sessionStorage.seen) { ${second} } sessionStorage.seen = 1; ${first}`)
const READ = 'const read = async (address) => await (await fetch(address)).text();'
const HOW_LOADED = `return [history.state, document.referrer === sessionStorage.from, history.length - sessionStorage.length0,
  performance.getEntriesByType('navigation')[0].type, performance.navigation.type, window.name]`
const REMEMBER = `sessionStorage.from = location.href; sessionStorage.length0 = history.length; window.name = 'tab';
  history.replaceState({ user: { id: 7 } }, '');`

const FORMS = {
  'finds the fields of a form by name and id, before its own members': {
    html: `<form id="f" title="own"><input name="email" value="a"><input name="title" value="b"><input id="name" value="c">
      <input name="submit" value="d"><img name="logo"></form><input form="f" name="outer" value="e"><form title="other"></form>
      ${run(`const [form, other] = document.forms
      return [...['email', 'title', 'name', 'submit', 'outer'].map((name) => form[name].value), form.logo.localName,
        'email' in form, 'email' in other, other.title, form instanceof HTMLFormElement]`)}`,
    expected: ['a', 'b', 'c', 'd', 'e', 'img', true, false, 'other', true],
  },
  'finds the fields of a form in an inline handler': {
    html: `<form onsubmit="result = [this.title.value, note.value]; return false"><input name="title" value="a"><input name="note" value="b">
      </form><script>document.forms[0].requestSubmit()</script>`,
    expected: ['a', 'b'],
  },
  'follows the fields of a form as they change': {
    html: run(`const form = document.createElement('form')
      form.innerHTML = '<input type="radio" name="size" value="s"><input type="radio" name="size" value="m" checked><input name="old">'
      const field = form.old
      field.name = 'new'
      const renamed = [form.old === field, form.new === field]
      field.remove()
      return [form.size.length, form.size.value, ...renamed, typeof form.old, typeof form.new]`),
    expected: [2, 'm', true, true, 'undefined', 'undefined'],
  },
  'submits a form whose fields hide its members': {
    html: `<form action="/echo">${['elements', 'action', 'getAttribute', 'isConnected', 'dispatchEvent', 'id'].map((name) => `<input name="${name}">`).join('')}
      <button></button></form>${run(`document.querySelector('button').click()`)}`,
    expected: { request: 'GET /echo?elements=&action=&getAttribute=&isConnected=&dispatchEvent=&id=' },
  },
}

const OVERLAYS = {
  'opens and closes a popover with its button': {
    html: `<button popovertarget="p"></button><div id="p" popover>text</div>${run(`const log = []
      const [button, popover] = document.querySelectorAll('button, div')
      for (const type of ['beforetoggle', 'toggle']) popover.addEventListener(type, (event) => log.push(type + ' ' + event.newState))
      for (const _ of [1, 2]) {
        button.click()
        log.push(popover.matches(':popover-open'), getComputedStyle(popover).display)
        await wait(100)
      }
      return log`)}`,
    // oxfmt-ignore
    expected: ['beforetoggle open', true, 'block', 'toggle open', 'beforetoggle closed', false, 'none', 'toggle closed'],
  },
  'closes the other automatic popovers, except those around the new one': {
    html: `<div id="a" popover><div id="b" popover></div></div><div id="c" popover></div><div id="m" popover="manual"></div>
      ${run(`const list = () => [...document.querySelectorAll(':popover-open')].map(({ id }) => id).join('')
      return [m, a, b, c].map((popover) => (popover.showPopover(), list())).concat(c.togglePopover(), list(), a.popover)`)}`,
    expected: ['m', 'am', 'abm', 'cm', false, 'm', 'auto'],
  },
  'fires the close event of a dialog in a later task': {
    html: `<dialog></dialog>${run(`const [dialog, log] = [document.querySelector('dialog'), []]
      dialog.showModal(); dialog.onclose = () => log.push('close'); dialog.close(); log.push(dialog.returnValue)
      await wait(200); return log`)}`,
    expected: ['', 'close'],
  },
  'posts a copy of a message to itself, with its origin and source': {
    html: run(`const [log, data] = [[], { n: 1 }]
      addEventListener('message', (event) => log.push([event.data.n, event.source === window, event.origin === location.origin]))
      for (const target of ['*', '/', location.origin, 'http://other.example', undefined]) postMessage(data, target), data.n++
      await wait(200); return log`),
    expected: [1, 2, 3, 5].map((n) => [n, true, true]),
  },
}

const NAVIGATION = {
  'stays if its address is set to that of another program': {
    html: run(
      `location.href = 'mailto:help@example.com'; location.assign('tel:123'); await wait(200); return 'stayed'`,
    ),
    expected: 'stayed',
  },
  'keeps its entry of the history across a reload': {
    html: twice(
      `${REMEMBER} location.reload()`,
      `if (history.state.constructor !== Object) return 'foreign'; ${HOW_LOADED}`,
    ),
    expected: [{ user: { id: 7 } }, true, 0, 'reload', 1, 'tab'],
  },
  'gets a new entry of the history from a navigation': {
    html: twice(`${REMEMBER} location.href = '?next'`, HOW_LOADED),
    expected: [null, true, 1, 'navigate', 0, 'tab'],
  },
  'replaces its entry of the history': {
    html: twice(`${REMEMBER} location.replace('?next')`, HOW_LOADED),
    expected: [null, true, 0, 'navigate', 0, 'tab'],
  },
  'fires beforeunload once, before the request for the next document': {
    html: run(`let count = 0; addEventListener('beforeunload', () => (document.cookie = 'draft=' + ++count + '; path=/'))
      location.href = '/echo'`),
    expected: { request: 'GET /echo', cookie: 'draft=1' },
  },
  'fires beforeunload for a navigation after which it stays': {
    html: run(`let count = 0; addEventListener('beforeunload', () => void count++)
      location.href = '/status/204'; await wait(500); return count`),
    expected: 1,
  },
  'follows a Refresh header': {
    html: run(`location.href = '/count/refresh?refresh=0;url=/echo'`),
    expected: { request: 'GET /echo' },
  },
}

const REQUESTS = {
  'sends the cookies of a script as UTF-8': {
    html: run(`${READ} document.cookie = 'n=Kovač à; path=/'
      return [document.cookie, JSON.parse(await read('/headers')).cookie]`),
    expected: ['n=Kovač à', Buffer.from('n=Kovač à').toString('latin1')],
  },
  'says where a fetch comes from': {
    html: run(`const read = async (init) => /\\[.*\\]/.exec(await (await fetch('/metadata', init)).text())[0]
      return [JSON.parse(await read()), JSON.parse(await read({ mode: 'same-origin' }))]`),
    expected: ['cors', 'same-origin'].map((mode) => ['same-origin', mode, 'empty']),
  },
  'says where a navigation comes from': {
    html: run(`location.href = '/metadata'`),
    expected: ['same-origin', 'navigate', 'document'],
  },
  'obeys Clear-Site-Data': {
    html: run(`${READ} document.cookie = 's=1; path=/'; localStorage.t = 1
      await new Promise((resolve) => (indexedDB.open('notes').onsuccess = resolve))
      const describe = async () => [document.cookie, localStorage.length, (await indexedDB.databases()).length]
      await read('/count/clear?clear-site-data="cookies"')
      const first = await describe()
      await read('/count/clear?clear-site-data="storage"')
      await wait(100)
      return [first, await describe()]`),
    // oxfmt-ignore
    expected: [['', 1, 1], ['', 0, 0]],
  },
  'counts the Age of a response': {
    html: run(`${READ} const again = async (address) => (await read(address)) === (await read(address))
      return [await again('/count/old?cache-control=max-age=60&age=100'), await again('/count/new?cache-control=max-age=60&age=10')]`),
    expected: [false, true],
  },
  'shows a stale response while it fetches a newer one': {
    html: run(`${READ} const address = '/count/stale?cache-control=max-age=0,stale-while-revalidate=600'
      const [first, second] = [await read(address), await read(address)]
      await wait(500)
      return [second - first, (await read(address)) - first]`),
    expected: [0, 1],
  },
  'holds back a script until an earlier style sheet has come': {
    html: `<script>begin = Date.now()</script><link rel="stylesheet" href="/slow.css"><script>result = Date.now() - begin > 100</script>`,
    expected: true,
  },
  'loads a link that gets its kind after its insertion': {
    html: run(`const link = document.head.appendChild(document.createElement('link'))
      await wait(10)
      return await new Promise((resolve) => Object.assign(link, { onload: () => resolve('load'), rel: 'stylesheet', href: '/style.css' }))`),
    expected: 'load',
  },
}

export const STANDARD_PROBES = { ...FORMS, ...OVERLAYS, ...NAVIGATION, ...REQUESTS }
