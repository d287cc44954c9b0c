/**
 * Pages that Chromium and a tab load from the same server. Each ends by setting `window.result`, in its own document or
 * in that of `/echo`, which describes the request for it. With `keys`, the user types them in the first field.
 */
import { patchAndLoadTwice } from './patches.page.mjs'
import { STANDARD_PROBES } from './standard-probes.mjs'

const LOG = '<script>log = []</script>'
const AT_LOAD = `<script>addEventListener('load', () => (result = log))</script>`
const afterLoad = (code) => `<script>addEventListener('load', () => setTimeout(async () => { ${code} }))</script>`
const CLICK = afterLoad(`document.querySelector('#go').click()`)
const ADD = `<script>add = (name, fields) => new Promise((resolve) => document.head.append(Object.assign(
  document.createElement(name), fields, { onload: () => resolve('load'), onerror: () => resolve('error') })))</script>`
const URLENCODED = 'application/x-www-form-urlencoded'
const posted = (body, more = {}) => ({ request: 'POST /echo', type: URLENCODED, body, hasOrigin: true, ...more })

// oxfmt-ignore
const PATCHED = [
  'request', 'request.onload', 'request.onreadystatechange', 'upload', 'socket', 'socket.onclose', 'source', 'channel',
  'reader', 'reader.onload', 'database', 'database.onsuccess', 'fetch', 'body', 'clone',
]

/** The scripts that the server has, by path. */
export const SCRIPTS = {
  '/patches.js': `(${patchAndLoadTwice})()`,
  '/blocking.js': `log.push('blocking ' + document.readyState)`,
  '/deferred.js': `log.push('deferred ' + document.readyState)`,
  '/module.js': `log.push('module ' + document.currentScript)`,
  '/current.js': `Promise.resolve().then(() => {}).then(() => log.push(document.currentScript.id))`,
  '/broken.js': 'let let',
  '/first.js': `log.push('first')`,
  '/second.js': `log.push('second')`,
  '/lib/a.js': `import { b } from './b.js'; export function a() { return 'a' }; log.push(b)`,
  '/lib/b.js': `import { a } from './a.js'; export const b = a() + 'b'`,
  '/lib/late.js': `export let value = 'early'; await new Promise((resolve) => setTimeout(resolve, 20)); value = 'late'`,
  '/lib/counter.js': 'export let count = 0; export const add = () => count++; export default import.meta.url',
  '/lib/classic.js': `import('./counter.js').then(({ count }) => (result = count))`,
  '/lib/needs-missing.js': `import './missing.js'; log.push('ran')`,
  '/lib/throws.js': `log.push('ran'); throw new RangeError()`,
}

export const PROBES = {
  ...STANDARD_PROBES,
  'applies the patches of each load to all its targets and promises, and to no later load': {
    html: '<script type="module" src="/patches.js"></script>',
    expected: [1, 2].map((load) => ({
      leftOver: [],
      zones: Object.fromEntries(PATCHED.map((name) => [name, `${name} ${load}`])),
    })),
  },
  'runs scripts in the order of the standard': {
    html: `${LOG}<script type="module" src="/module.js"></script><script defer src="/deferred.js"></script>
      <script src="/blocking.js"></script><script nomodule>log.push('old')</script><script type="text/x">log.push('data')</script>
      <script>log.push('inline'); document.addEventListener('DOMContentLoaded', () => log.push('parsed'))</script>${AT_LOAD}`,
    expected: ['blocking loading', 'inline', 'module null', 'deferred interactive', 'parsed'],
  },
  'keeps currentScript during the promise callbacks of a script': {
    html: `${LOG}<script id="chunk" async src="/current.js"></script>${AT_LOAD}`,
    expected: ['chunk'],
  },
  'fires error for a script that is refused, and goes on': {
    html: `${LOG}<script src="/status/403" onerror="log.push('403')"></script><script src="/first.js" onload="log.push('load')"></script>
      <script type="module" src="/lib/needs-missing.js" onerror="log.push('import')"></script>
      <script type="module" src="/echo" onerror="log.push('type')"></script>${AT_LOAD}`,
    expected: ['403', 'first', 'load', 'import', 'type'],
  },
  'reports a script that does not parse, and goes on': {
    html: `<script>log = []; onerror = (...items) => (log.push(items[4].name), true)</script>
      <script src="/broken.js"></script><script type="module" src="/broken.js"></script><script defer src="/first.js"></script>${AT_LOAD}`,
    expected: ['SyntaxError', 'SyntaxError', 'first'],
  },
  'links cycles, live bindings and top-level await': {
    html: `${LOG}<script type="module">import '/lib/a.js'; import { value } from '/lib/late.js'
      import url, { count, add } from '/lib/counter.js'
      add(); window.result = [...log, value, count, new URL(url).pathname]</script>`,
    expected: ['ab', 'late', 1, '/lib/counter.js'],
  },
  'uses import maps': {
    html: `<script type="importmap">{ "imports": { "#late": "/lib/late.js", "lib/": "/lib/" } }</script>
      <script type="module">import { value } from '#late'; window.result = [value, (await import('lib/counter.js')).count]</script>`,
    expected: ['late', 0],
  },
  'resolves import() against the classic script that calls it': {
    html: '<script src="/lib/classic.js"></script>',
    expected: 0,
  },
  'rejects import() of a module that is missing or throws': {
    html: `${LOG}${afterLoad(`for (const name of ['/lib/missing.js', 'bare', '/lib/throws.js', '/lib/throws.js'])
      await import(name).catch((error) => log.push(error.name)); result = log`)}`,
    expected: ['TypeError', 'TypeError', 'ran', 'RangeError', 'RangeError'],
  },
  'fires the events of added scripts and links': {
    html: `${LOG}${ADD}${afterLoad(`result = [
      await add('script', { src: '/first.js' }), await add('script', { src: '/missing.js' }),
      await add('script', { type: 'module', src: '/second.js' }),
      await add('link', { rel: 'modulepreload', href: '/module.js' }), await add('link', { rel: 'modulepreload', href: '/gone.js' }),
      await add('link', { rel: 'stylesheet', href: '/style.css' }), await add('link', { rel: 'stylesheet', href: '/missing.css' }), ...log]`)}`,
    expected: ['load', 'error', 'load', 'load', 'error', 'load', 'error', 'first', 'second'],
  },
  'runs added scripts in order if they ask for it, and none from innerHTML': {
    html: `${LOG}${ADD}<p></p>${afterLoad(`document.querySelector('p').innerHTML = '<script src="/module.js"></' + 'script>'
      await Promise.all([add('script', { async: false, src: '/slow/first.js' }), add('script', { async: false, src: '/second.js' })])
      result = log`)}`,
    expected: ['first', 'second'],
  },
  'keeps the parsed document': {
    html: `<html lang="fr"><head><noscript><img></noscript><title>é</title></head><body onload="result = [document.documentElement.lang,
      document.title, document.compatMode, document.scripts.length, document.body.children[1].id]"><script>document.write('<p id=written></p>')</script>`,
    expected: ['fr', 'é', 'CSS1Compat', 1, 'written'],
  },
  'follows a link through redirects, with their cookies and its fragment': {
    html: `<p onclick="event.stopPropagation()"><a href="/redirect/302#end"><b id="go">Go</b></a></p>${CLICK}`,
    expected: { request: 'GET /echo', cookie: 'redirected=302', hash: '#end' },
  },
  'shows a document with status 500': {
    html: afterLoad(`location.href = '/echo?status=500'`),
    expected: { request: 'GET /echo?status=500' },
  },
  'stays on the page after 204 and after a download': {
    html: afterLoad(`const wait = () => new Promise((resolve) => setTimeout(resolve, 300))
      location.href = '/status/204'; await wait(); location.href = '/download'; await wait(); result = 'stayed'`),
    expected: 'stayed',
  },
  'puts the fields of a GET form in the query': {
    html: `<form action="/echo?old=1#end"><input name="q" value="gull é&"><input name="off" value="1" disabled>
      <input type="checkbox" name="no"><input type="checkbox" name="yes" checked><input name="action" value="a">
      <select name="s" multiple><option selected>1<option selected>2</select><button name="other">A</button>
      <button id="go" name="by" value="b">B</button></form>${CLICK}`,
    expected: { request: 'GET /echo?q=gull+%C3%A9%26&yes=on&action=a&s=1&s=2&by=b', hash: '#end' },
  },
  'posts a form': {
    html: `<form method="POST" action="/echo"><textarea name="t">a\nb</textarea><input type="file" name="f"><button id="go"></button></form>${CLICK}`,
    expected: posted('t=a%0D%0Ab&f='),
  },
  'posts a multipart form': {
    html: `<form method="post" action="/echo" enctype="multipart/form-data"><input name='a"b' value="é"><input type="file" name="f">
      <button id="go"></button></form>${CLICK}`,
    expected: posted(
      '--B\r\nContent-Disposition: form-data; name="a%22b"\r\n\r\né\r\n--B\r\nContent-Disposition: form-data; name="f"; filename=""\r\n' +
        'Content-Type: application/octet-stream\r\n\r\n\r\n--B--\r\n',
      { type: 'multipart/form-data; boundary=B' },
    ),
  },
  "lets the submitter override the form's attributes and skip its validation": {
    html: `<form action="/status/404" enctype="multipart/form-data"><input name="a" required>
      <button id="go" formaction="/echo" formmethod="post" formenctype="${URLENCODED}" formnovalidate name="b" value="c"></button></form>${CLICK}`,
    expected: posted('a=&b=c'),
  },
  'posts a form as plain text': {
    html: `<form method="post" action="/echo" enctype="text/plain"><input name="a" value="b c"><button id="go"></button></form>${CLICK}`,
    expected: posted('a=b c\r\n', { type: 'text/plain' }),
  },
  'gets the next page after 303': {
    html: `<form method="post" action="/redirect/303"><input name="a" value="1"><button id="go"></button></form>${CLICK}`,
    expected: { request: 'GET /echo', cookie: 'redirected=303' },
  },
  'posts again after 307': {
    html: `<form method="post" action="/redirect/307"><input name="a" value="1"><button id="go"></button></form>${CLICK}`,
    expected: posted('a=1', { cookie: 'redirected=307' }),
  },
  'submits with submit(), without the event but with formdata': {
    html: `<form method="post" action="/echo" onsubmit="return false"><input name="a" required></form>
      ${afterLoad(`const [form] = document.forms
      form.addEventListener('formdata', (event) => event.formData.append('b', '2')); form.submit()`)}`,
    expected: posted('a=&b=2'),
  },
  'submits the values that the handler has left, even if it stops the event': {
    html: `<form method="post" action="/echo" onsubmit="event.stopPropagation(); this.elements[0].value = 'new'"><input name="a"></form>
      ${afterLoad('document.forms[0].requestSubmit(); document.forms[0].reset()')}`,
    expected: posted('a=new'),
  },
  'does not submit a form that is invalid, prevented or only told so': {
    html: `<form action="/echo"><input required></form><form action="/echo" onsubmit="return false"></form><form action="/echo"></form>
      <dialog open><form method="dialog"><button value="yes"></button></form></dialog>
      ${afterLoad(`const { forms } = document
      forms[0].requestSubmit(); forms[1].requestSubmit(); forms[2].dispatchEvent(new Event('submit', { bubbles: true, cancelable: true }))
      forms[3].elements[0].click()
      setTimeout(() => (result = [forms[3].parentNode.open, forms[3].parentNode.returnValue]), 300)`)}`,
    expected: [false, 'yes'],
  },
  'presses the first button on Enter': {
    html: '<form method="post" action="/echo"><input name="a"><input name="b"><button name="by" value="1"></button><button name="by"></button></form>',
    keys: 'x',
    expected: posted('a=x&b=&by=1'),
  },
  'submits a single field on Enter': {
    html: '<form action="/echo"><input name="q"></form>',
    keys: 'gull',
    expected: { request: 'GET /echo?q=gull' },
  },
}
