/** Loads the scripts and style sheets of a served document over the tab's network, and fires their events. */
import { callSites } from '../../../nodejs/host/call-sites.ts'
import { ofRequest } from '../../../nodejs/host/failed-requests.ts'
import type { Program } from '../../../nodejs/host/program.ts'
import { ADD_SCRIPT_HOST } from '../missing/remedies.ts'
import { listValues } from '../network/messages.ts'
import type { TabNetwork } from '../network/network.ts'
import { compileClassic } from './compile.ts'
import { type Dom, type DomObject, put } from './dom.ts'
import { Modules, type ScriptSource } from './modules.ts'
import { createRequest, isOutage, type Resource, type Resources, textOf, typeOf } from './resources.ts'

export type ScriptKind = 'classic' | 'module' | 'importmap'

/** Runs a script that has been fetched. Resolves after the promise callbacks that it has caused. */
export type RunScript = () => Promise<void>

const JAVASCRIPT_TYPE = /^(?:text|application)\/(?:x-)?(?:java|ecma)script$/

/** Undefined for an element that only holds data, or that is meant for older browsers. */
export function kindOf(script: DomObject): ScriptKind | undefined {
  const type = (script['getAttribute']('type') ?? '').trim().toLowerCase()
  if (type === 'module' || type === 'importmap') return type
  const isClassic = type === '' || JAVASCRIPT_TYPE.test(type)
  return isClassic && !script['hasAttribute']('nomodule') ? 'classic' : undefined
}

export class ServedScripts {
  /** The requests that have not ended. */
  pending = 0
  /** How many requests have begun. */
  requests = 0
  /** Whether a script has failed to load in a way that a reload may cure. */
  hasOutage = false
  private readonly window: DomObject
  private readonly context: object
  private readonly network: TabNetwork
  private readonly resources: Resources
  private readonly program: Program
  private readonly modules: Modules
  private inlineScripts = 0

  constructor(dom: Dom, resources: Resources) {
    const { window } = dom
    const { network } = resources
    this.resources = resources
    this.window = window
    this.context = dom.getInternalVMContext()
    this.network = network
    this.program = network.host.program
    const createTypeError = (message: string): Error => new window['TypeError'](message) as Error
    this.modules = new Modules({
      context: this.context,
      fetch: (url) => this.fetchScript(url, 'module'),
      createTypeError,
      createLoadError: (url) =>
        ofRequest(createTypeError(`Failed to fetch dynamically imported module: ${url}`), 'GET', new URL(url).pathname),
    })
  }

  /** Implements `import()` in a classic script, whose address is the base of a relative specifier. */
  import(specifier: unknown): Promise<object> {
    const files = callSites().map((call) => call.getFileName() ?? '')
    const caller = files.find((file) => /^https?:/.test(file))
    const isExternal = caller !== undefined && !caller.includes('#')
    return this.modules.import(specifier, isExternal ? caller : this.window['document'].baseURI)
  }

  /** Fetches a script and all that it imports. An error in its text is reported when it runs. */
  async prepare(element: DomObject, kind: ScriptKind): Promise<RunScript> {
    const isExternal = element['hasAttribute']('src') as boolean
    const execute = await this.load(element, kind, isExternal).catch((error: unknown) => (): never => {
      throw error
    })
    return async () => {
      if (execute === undefined) return this.fire(element, 'error')
      const { document } = this.window
      if (kind === 'classic') put(document, 'currentScript', element)
      this.program.call(execute, undefined, [])
      // The promise callbacks of a script still see it as the current one, which Turbopack's runtime relies on.
      await new Promise<void>((resolve) => this.program.defer(resolve))
      if (document.currentScript === element) Reflect.deleteProperty(document, 'currentScript')
      if (isExternal) this.fire(element, 'load')
    }
  }

  /** Fires `load` or `error` on a link whose kind has these events. Hints other than `modulepreload` fetch nothing. */
  async loadLink(link: DomObject): Promise<void> {
    const kinds = new Set(String(link['rel']).toLowerCase().split(/\s+/))
    if (!URL.canParse(link['href'])) return
    let isLoaded = true
    if (kinds.has('stylesheet')) isLoaded = await this.fetchStyle(new URL(link['href']))
    // A module that does not parse is reported when it is imported.
    else if (kinds.has('modulepreload')) isLoaded = await this.modules.fetch(link['href']).then(Boolean, () => true)
    else if (kinds.has('preload') || kinds.has('prefetch')) await this.program.sleep(0)
    else return
    // A script that has waited for a style sheet runs first.
    this.program.defer(() => this.fire(link, isLoaded ? 'load' : 'error'))
  }

  /** Resolves to undefined if the script cannot be loaded. */
  private async load(element: DomObject, kind: ScriptKind, isExternal: boolean): Promise<(() => void) | undefined> {
    const { modules, context } = this
    const { URL: address, baseURI } = this.window['document']
    if (kind === 'importmap') {
      modules.importMap.add(element['text'], baseURI)
      return () => {}
    }
    const inline = { text: element['text'] as string, url: baseURI as string }
    const inlineName = `${address.replace(/[?#].*/, '')}#script${++this.inlineScripts}`
    if (kind === 'classic') {
      const source = isExternal ? await this.fetchScript(element['src'], kind) : inline
      const name = isExternal ? source?.url.replace(/#.*/, '') : inlineName
      return source && (() => void compileClassic(source.text, name!).runInContext(context))
    }
    const module = isExternal ? await modules.fetch(element['src']) : modules.create(inline, inlineName)
    if (module === undefined || !(await modules.link(module))) return undefined
    return () => void modules.evaluate(module)?.catch((error) => this.program.uncaught(error, 'uncaughtException'))
  }

  private async fetchScript(address: string, kind: 'classic' | 'module'): Promise<ScriptSource | undefined> {
    if (!URL.canParse(address)) return undefined
    const url = new URL(address)
    if (!this.network.isReachable(url)) return void this.program.absent.probed(`the script ${address}`, ADD_SCRIPT_HOST)
    const resource = await this.fetch(url, 'script', kind === 'module' ? 'cors' : 'no-cors')
    this.hasOutage ||= isOutage(resource)
    if (!isOk(resource)) return undefined
    const forbidsSniffing = listValues(resource.head, 'x-content-type-options').some((one) => /nosniff/i.test(one))
    const needsType = kind === 'module' || forbidsSniffing
    if (needsType && !JAVASCRIPT_TYPE.test(typeOf(resource)?.essence ?? '')) return undefined
    return { text: textOf(resource), url: resource.head.url.href }
  }

  /** Style sheets are not applied, so one from outside the simulation, such as that of a font, counts as loaded. */
  private async fetchStyle(url: URL): Promise<boolean> {
    if (this.network.isReachable(url)) return isOk(await this.fetch(url, 'style'))
    await this.program.sleep(0)
    return true
  }

  private async fetch(url: URL, destination: 'script' | 'style', mode = 'no-cors'): Promise<Resource | undefined> {
    this.pending++
    this.requests++
    this.network.announce('GET', url)
    const resource = await new Promise<Resource | undefined>((resolve) => {
      this.resources.fetch({ ...createRequest(url, destination), mode }, resolve)
    })
    this.pending--
    return resource
  }

  private fire(element: DomObject, type: 'load' | 'error'): void {
    element['dispatchEvent'](new this.window['Event'](type))
  }
}

function isOk(resource: Resource | undefined): resource is Resource {
  return resource !== undefined && resource.head.status >= 200 && resource.head.status < 300
}
