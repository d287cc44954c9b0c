/** Takes a served document through a browser's steps of loading, and loads the elements that its scripts add. */
import type { Program } from '../../../nodejs/host/program.ts'
import { silenceOwnEvents } from './default-actions.ts'
import { type DomObject, put } from './dom.ts'
import { kindOf, type RunScript, type ScriptKind, type ServedScripts } from './served-scripts.ts'

/** Frameworks import more code after `load`, and hydrate in tasks of their own. No user acts as quickly as this. */
const QUIET_MS = 100
/** A page that keeps loading scripts, as one that polls with JSONP does, is used after this time. */
const MAX_QUIET_WAIT_MS = 10_000
const LOADING_EVENTS = ['readystatechange', 'DOMContentLoaded', 'load', 'pageshow']
/** The `<html>` tag ends within this many characters, even after a long comment. */
const PROLOGUE_LENGTH = 8192

/** Resolves once the document has loaded, and has stopped asking for code. */
export async function loadDocument(
  window: DomObject,
  html: string,
  scripts: ServedScripts,
  program: Program,
): Promise<void> {
  const { document, Event } = window
  const setReadyState = (state: string): void => {
    put(document, 'readyState', state)
    document.dispatchEvent(new Event('readystatechange'))
  }
  // jsdom fires these for the empty document with which the window began.
  for (const type of LOADING_EVENTS)
    silenceOwnEvents(window, type, ({ target }) => target === document || target === window)
  await program.sleep(0)
  put(document, 'readyState', 'loading')
  show(window, html)
  const added = new AddedElements(window, scripts)
  const elements = [...(document.querySelectorAll('script, link') as DomObject[])]
  const links = elements.filter(({ localName }) => localName === 'link')
  const parsed = elements.flatMap((element) => {
    const kind = links.includes(element) ? undefined : kindOf(element)
    return kind === undefined
      ? []
      : [{ element, timing: timingOf(element, kind), prepared: scripts.prepare(element, kind) }]
  })
  const delayingLoad = links.map((link) => added.loadLink(link))
  // A script may ask for a style, so it waits for the style sheets that the parser has met by then.
  const sheets = links.flatMap((link, index) =>
    blocksScripts(link, window) ? [{ position: elements.indexOf(link), loaded: delayingLoad[index]! }] : [],
  )
  const runAfterSheets = async (prepared: Promise<RunScript>, position: number): Promise<void> => {
    for (const sheet of sheets) if (sheet.position < position) await sheet.loaded
    await run(prepared)
  }
  for (const { element, timing, prepared } of parsed) {
    if (timing === 'blocking') await runAfterSheets(prepared, elements.indexOf(element))
    else if (timing === 'async') delayingLoad.push(run(prepared))
  }
  setReadyState('interactive')
  for (const { timing, prepared } of parsed) if (timing === 'deferred') await runAfterSheets(prepared, Infinity)
  document.dispatchEvent(new Event('DOMContentLoaded', { bubbles: true }))
  await Promise.all(delayingLoad)
  await added.whenLoaded()
  // The last link has yet to fire its event.
  await new Promise<void>((resolve) => program.defer(resolve))
  setReadyState('complete')
  window['dispatchEvent'](new Event('load'))
  window['dispatchEvent'](new window['PageTransitionEvent']('pageshow', { persisted: false }))
  await waitForQuiet(scripts, program)
}

/** The scripts of a parsed document stay in it, where hydration expects them, and jsdom does not run them. */
function show(window: DomObject, html: string): void {
  const { document, DOMParser } = window
  // `innerHTML` drops the doctype and the attributes of `<html>`, but `DOMParser` alone would misread `<noscript>`.
  const { doctype, documentElement } = new DOMParser().parseFromString(html.slice(0, PROLOGUE_LENGTH), 'text/html')
  if (doctype !== null) document.prepend(doctype)
  document.documentElement.replaceWith(documentElement)
  documentElement.innerHTML = html
  // jsdom's own `write` would replace the document, which it takes to have loaded long ago.
  const { write } = document
  put(document, 'write', (...texts: unknown[]) => {
    if (document.currentScript === null) return write.apply(document, texts)
    document.currentScript.after(document.createRange().createContextualFragment(texts.join('')))
  })
}

function blocksScripts(link: DomObject, window: DomObject): boolean {
  const isApplied = /^\s*stylesheet\s*$/i.test(link['rel']) && !link['hasAttribute']('disabled')
  return isApplied && (window['matchMedia'](link['media'] || 'all').matches as boolean)
}

function timingOf(script: DomObject, kind: ScriptKind): 'blocking' | 'async' | 'deferred' {
  if (kind !== 'module' && !script['hasAttribute']('src')) return 'blocking'
  if (script['hasAttribute']('async')) return 'async'
  return kind === 'module' || script['hasAttribute']('defer') ? 'deferred' : 'blocking'
}

async function run(prepared: Promise<RunScript>): Promise<void> {
  const runScript = await prepared
  await runScript()
}

async function waitForQuiet(scripts: ServedScripts, program: Program): Promise<void> {
  let quietWaitMs = 0
  while (quietWaitMs < MAX_QUIET_WAIT_MS) {
    const { requests, pending } = scripts
    await program.sleep(QUIET_MS)
    if (pending === 0 && scripts.requests === requests) return
    // A slow response is waited for however long it takes.
    if (scripts.requests > requests) quietWaitMs += QUIET_MS
  }
}

/** Loads the scripts and links that the page adds. jsdom runs a classic inline script itself. */
class AddedElements {
  private readonly scripts: ServedScripts
  /** The scripts that may still run. One that comes from `innerHTML` never does. */
  private readonly runnable = new WeakSet<DomObject>()
  /** What each link has loaded last. It loads again if its kind or its address changes. */
  private readonly loadedLinks = new WeakMap<DomObject, string>()
  private readonly loading = new Set<Promise<void>>()
  /** The last of the scripts with `async = false`, which run in the order of their insertion. */
  private lastInOrder: Promise<void> = Promise.resolve()

  constructor(window: DomObject, scripts: ServedScripts) {
    this.scripts = scripts
    this.watchCreation(window['Document'].prototype, 'createElement')
    this.watchCreation(window['Document'].prototype, 'createElementNS')
    this.watchCreation(window['Range'].prototype, 'createContextualFragment')
    const observer = new window['MutationObserver']((records: readonly DomObject[]) => {
      const changed = records.flatMap(({ type, target, addedNodes }) =>
        type === 'attributes' ? [target].filter(isLoadable) : [...addedNodes].flatMap(listLoadable),
      )
      for (const element of changed) if (element['isConnected']) this.load(element)
    })
    observer.observe(window['document'], { childList: true, subtree: true, attributeFilter: ['src', 'rel', 'href'] })
  }

  async loadLink(link: DomObject): Promise<void> {
    const wanted = `${link['rel']} ${link['getAttribute']('href')}`
    if (this.loadedLinks.get(link) === wanted) return
    this.loadedLinks.set(link, wanted)
    await this.scripts.loadLink(link)
  }

  /** Resolves once the elements that have been added so far have loaded. */
  async whenLoaded(): Promise<void> {
    await Promise.all(this.loading)
  }

  private watchCreation(prototype: DomObject, name: string): void {
    const create = prototype[name] as (...items: unknown[]) => DomObject
    const { runnable } = this
    put(prototype, name, function (this: unknown, ...items: unknown[]): DomObject {
      const created = create.apply(this, items)
      for (const element of listLoadable(created)) runnable.add(element)
      return created
    })
  }

  private load(element: DomObject): void {
    const loaded = element['localName'] === 'link' ? this.loadLink(element) : this.loadScript(element)
    this.loading.add(loaded)
    void loaded.finally(() => this.loading.delete(loaded))
  }

  private async loadScript(script: DomObject): Promise<void> {
    const kind = kindOf(script)
    if (kind === undefined || (kind === 'classic' && !script['hasAttribute']('src'))) return
    if (!this.runnable.delete(script)) return
    const prepared = this.scripts.prepare(script, kind)
    if (script['async'] !== false) return await run(prepared)
    this.lastInOrder = this.lastInOrder.then(() => run(prepared))
    await this.lastInOrder
  }
}

function isLoadable({ localName }: DomObject): boolean {
  return localName === 'script' || localName === 'link'
}

function listLoadable(node: DomObject): readonly DomObject[] {
  if (isLoadable(node)) return [node]
  return node['firstElementChild'] ? [...(node['querySelectorAll']('script, link') as DomObject[])] : []
}
