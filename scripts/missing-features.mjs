/**
 * Compares a page of Petrel with one of Chromium, and writes the list of what the former lacks.
 * Usage, after a build: node scripts/missing-features.mjs /usr/bin/chromium
 */
import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { runInNewContext } from 'node:vm'
import { chromium } from 'playwright-core'

const LIST_FILE = fileURLToPath(new URL('../async-nodes/browser/missing/census.ts', import.meta.url))
/** An address of a secure context. Playwright answers it, so nothing is sent. */
const ADDRESS = 'http://localhost/'
/** The page's instances of these classes are Node's. */
const FROM_NODE = new Set(['CompressionStream', 'Crypto', 'DecompressionStream', 'MessageChannel', 'Performance'])
// oxfmt-ignore
const TAGS = [
  'a', 'area', 'audio', 'button', 'canvas', 'details', 'dialog', 'div', 'fieldset', 'form', 'iframe', 'img', 'input', 'label',
  'link', 'meta', 'option', 'output', 'script', 'select', 'slot', 'source', 'style', 'template', 'textarea', 'video',
]

/** Runs in Chromium. Lists the globals, the members of each interface, and the members that reflect an attribute. */
function describeBrowser(tags) {
  const members = {}
  for (const name of Object.getOwnPropertyNames(window)) {
    const { value } = Object.getOwnPropertyDescriptor(window, name)
    if (/^[A-Z]/.test(name) && value?.prototype && value.prototype.constructor.name === name)
      members[name] = Object.getOwnPropertyNames(value.prototype)
  }
  members.Window = Object.getOwnPropertyNames(window).filter((name) => !/^__(?:pw|playwright)/.test(name))
  const reflected = tags.flatMap((tag) => {
    const names = []
    for (const name in document.createElement(tag)) names.push(name)
    return names.flatMap((member) => {
      if (member.startsWith('on')) return [{ tag, member, attribute: member }]
      const element = document.createElement(tag)
      if (typeof element[member] === 'function') return []
      // An enumerated attribute refuses other values, and so does one that refers to an element.
      for (const value of ['true', element]) {
        try {
          if (element.attributes.length === 0) element[member] = value
        } catch {
          continue
        }
      }
      return element.getAttributeNames().map((attribute) => ({ tag, member, attribute }))
    })
  })
  return { members, reflected }
}

/** The prototypes of a class, without that of `Object`. */
function listChain(prototype) {
  const parent = prototype && Object.getPrototypeOf(prototype)
  return parent ? [prototype, ...listChain(parent)] : []
}

/** Only a class that each load has for itself can be watched. The `other` window shows which classes are shared. */
function compare(window, other, { members, reflected }) {
  const language = new Set(runInNewContext('Object.getOwnPropertyNames(globalThis)'))
  const instances = { Window: window, Document: window.document, Navigator: window.navigator }
  const isOwn = (name) => {
    const [chain, otherChain] = [window, other].map((one) => listChain(one[name]?.prototype))
    return chain.length > 0 && !chain.some((one) => otherChain.includes(one)) && !FROM_NODE.has(name)
  }
  const missing = {}
  const present = new Set()
  for (const [name, names] of Object.entries(members)) {
    if (language.has(name) || !isOwn(name)) continue
    const owner = instances[name] ?? window[name].prototype
    const lacking = names.filter((member) => !(member in owner))
    if (lacking.length > 0) missing[name] = lacking.sort()
    if (owner instanceof window.Node || name === 'Node') for (const one of names) if (one in owner) present.add(one)
  }
  const unsupported = reflected.filter(({ tag, member }) => !(member in window.document.createElement(tag)))
  const ofAll = new Set(unsupported.filter(({ tag }) => tag === 'div').map(({ attribute }) => attribute))
  const attributes = unsupported.map(({ tag, attribute }) => `${ofAll.has(attribute) ? '' : tag}[${attribute}]`)
  const ambiguous = Object.entries(missing).flatMap(([name, names]) =>
    window[name].prototype instanceof window.Node ? names.filter((member) => present.has(member)) : [],
  )
  return { members: missing, attributes: [...new Set(attributes)].sort(), ambiguous: [...new Set(ambiguous)].sort() }
}

/** `page` is a page of Playwright, and `petrel` has the exports of the package. */
export async function takeCensus(page, { defineAsyncScenario, role }) {
  await page.route(ADDRESS, (route) => route.fulfill({ contentType: 'text/html', body: '<!doctype html>' }))
  await page.goto(ADDRESS)
  const browser = await page.evaluate(describeBrowser, TAGS)
  let census
  const headers = { 'content-type': 'text/html' }
  const web = role({ start: (node) => node.serve(() => new Response('<!doctype html>', { headers })) })
  let first
  const start = (_, { window }) => {
    if (first === undefined) first = window
    else census ??= compare(window, first, browser)
  }
  const tab = role({ browser: 'default', count: 2, page: 'http://web/', start })
  await defineAsyncScenario({ name: 'census', roles: { web, tab }, actions: 0 }).prepare()
  return census
}

function toSource({ members, attributes, ambiguous }, version) {
  const words = (names) => `\`${names.join(' ').replaceAll(/(.{80,}?) /g, '$1\n')}\``
  const rows = Object.keys(members)
    .sort()
    .map((name) => `${name}: ${words(members[name])},`)
  return `/** Generated by scripts/missing-features.mjs. Each text has names, with white space between them. */

export const CHROMIUM_VERSION = ${version}

/** The members that Chromium has and a page lacks, by their interface. A few exist on each instance instead. */
export const MISSING_MEMBERS: Readonly<Record<string, string>> = {\n${rows.join('\n')}\n}

/** The missing members that some other kind of DOM node does have. */
export const AMBIGUOUS_MEMBERS: string = ${words(ambiguous)}

/** The attributes that those members reflect. */
export const MISSING_ATTRIBUTES: string = ${words(attributes)}
`
}

if (import.meta.main) {
  const args = ['--disable-background-networking', '--disable-component-update', '--disable-sync', '--no-first-run']
  const browser = await chromium.launch({ executablePath: process.argv[2], args })
  const census = await takeCensus(await browser.newPage(), await import('../dist/index.js'))
  writeFileSync(LIST_FILE, toSource(census, Number.parseInt(browser.version())))
  await browser.close()
  execFileSync('npx', ['oxfmt', LIST_FILE])
}
