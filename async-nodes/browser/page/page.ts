import type { Program } from '../../../nodejs/host/program.ts'
import type { Page } from '../../types.ts'
import type { TabEvent } from '../events.ts'
import type { Navigation, ServedDocument } from './documents.ts'
import type { Dom, DomObject } from './dom.ts'
import { type HistoryEntry, showEntry } from './history-entry.ts'
import { followRefresh, watchNavigation } from './navigation.ts'
import type { Resources } from './resources.ts'
import { runScripts } from './scripts.ts'
import { loadDocument } from './served-document.ts'
import { ServedScripts } from './served-scripts.ts'
import type { ServedSite } from './served-site.ts'
import type { Site } from './site.ts'
import { createWindow, type WindowSetup } from './window.ts'

/** The role's own file, or a document from the network. */
export type PageContent =
  | { readonly site: Site; readonly served?: undefined }
  | { readonly site: Site | ServedSite; readonly served: ServedDocument }

/** One load of a role's `page`, as its tab sees it. */
export class LoadedPage {
  readonly window: DomObject
  /** Undefined if the page is the role's own file. */
  readonly served: ServedDocument | undefined
  /** The entry of the history that the page has reached. */
  readonly readEntry: () => HistoryEntry
  private readonly dom: Dom
  private readonly navigate: (to: Navigation) => void
  private readonly content: PageContent
  private readonly program: Program
  private readonly scripts: ServedScripts | undefined
  private hasLoadedPartly: boolean | undefined

  constructor(
    content: PageContent & { readonly entry: HistoryEntry },
    resources: Resources,
    setup: WindowSetup,
    navigate: (to: Navigation) => void,
  ) {
    const { site, served } = content
    this.content = content
    this.served = served
    this.program = resources.network.host.program
    const importModule = (specifier: unknown): Promise<object> =>
      this.scripts?.import(specifier) ??
      Promise.reject(new TypeError(`Failed to fetch dynamically imported module: ${String(specifier)}`))
    const html = content.served === undefined ? content.site.html : ''
    this.dom = createWindow({ jsdom: site.jsdom, html, importModule }, this.program, setup)
    this.window = this.dom.window
    this.scripts = served && new ServedScripts(this.dom, resources)
    this.navigate = navigate
    this.readEntry = showEntry(this.window, content.entry, this.program.absent)
    watchNavigation(this.window, site.locationPrototype, navigate)
  }

  /** Whether the document or one of its first scripts has failed to load, in a way that a reload may cure. */
  get isIncomplete(): boolean {
    return this.served?.isOutage === true || (this.hasLoadedPartly ?? this.scripts?.hasOutage ?? false)
  }

  async run(): Promise<Page> {
    const { content, window, program, scripts } = this
    const page = { window, document: window['document'], exports: {} }
    if (content.served === undefined) return { ...page, exports: await runScripts(this.dom, content.site, program) }
    await loadDocument(window, content.served.html, scripts!, program)
    this.hasLoadedPartly = scripts!.hasOutage
    if (content.served.refresh !== undefined) followRefresh(content.served.refresh, window, program, this.navigate)
    return page
  }

  /** Returns false if a listener has prevented the default. */
  dispatch({ target, type, fields = {}, bubbles = false, cancelable = false }: TabEvent): boolean {
    const { window } = this
    const event = new window[type === 'storage' ? 'StorageEvent' : 'Event'](type, { bubbles, cancelable }) as object
    for (const [name, value] of Object.entries(fields)) Object.defineProperty(event, name, { value })
    return (target === 'window' ? window : window['document']).dispatchEvent(event) as boolean
  }

  /** Offers an uncaught error to the page's own listeners. Returns whether one has handled it. */
  handles(error: unknown, origin: string): boolean {
    if (origin === 'unhandledRejection')
      return !this.dispatch({
        target: 'window',
        type: 'unhandledrejection',
        fields: { reason: error },
        cancelable: true,
      })
    if (origin === 'reported') return false
    const init = { error, message: `Uncaught ${String(error)}`, cancelable: true }
    return this.window['dispatchEvent'](new this.window['ErrorEvent']('error', init)) === false
  }
}
