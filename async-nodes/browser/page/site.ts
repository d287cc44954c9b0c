/** The HTML, scripts and static files of a page. They are read and compiled once, for all loads. */
import { existsSync, readFileSync, statSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, extname, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { Script } from 'node:vm'
import { asOwnWork } from '../../../nodejs/helpers/own-work.ts'
import { isInside } from '../../../nodejs/helpers/place.ts'
import type { ProgramSpec } from '../../../nodejs/host/program-spec.ts'
import { countSteps } from '../../../nodejs/modules/count-steps.ts'
import { linkedSourceMap, registerSourceMap } from '../../../nodejs/modules/source-maps.ts'
import type { StoredResponse } from '../network/cache.ts'
import { buildPage, findPeer } from './build.ts'
import type { BuildOptions, Bundle } from './bundle.ts'
import type { DomObject, Jsdom } from './dom.ts'
import { countDomSteps } from './dom-steps.ts'
import { loadLocationPrototype } from './navigation.ts'
import { decodeDocument } from '../../../sim/encoding/text.ts'

/** A script of the HTML file that is not a module. */
export interface ClassicScript {
  /** Undefined for an inline script. */
  readonly address: string | undefined
  readonly inline: Script | undefined
  readonly isDeferred: boolean
}

const EMPTY_PAGE = '<!doctype html><html><head></head><body></body></html>'
const MODULE_SCRIPT = /<script\b[^>]*\btype\s*=\s*["']?module/i
const CLASSIC_TYPE = /^(?:|(?:text|application)\/(?:java|ecma)script)$/i
const CONTENT_TYPES: Readonly<Record<string, string>> = {
  '.json': 'application/json',
  '.js': 'text/javascript',
  '.wasm': 'application/wasm',
  '.svg': 'image/svg+xml',
  '.html': 'text/html',
}

/** Whether Vite must build this entry. The output of another bundler has only classic scripts. */
export function needsBuild(entry: string): boolean {
  return extname(entry).toLowerCase() !== '.html' || MODULE_SCRIPT.test(decodeDocument(readFileSync(entry)))
}

export class Site {
  readonly jsdom: Jsdom
  readonly locationPrototype: DomObject
  /** The document without its scripts, which each load runs itself. */
  readonly html: string
  readonly classicScripts: readonly ClassicScript[]
  /** All modules of the page. */
  readonly modules: Script | undefined
  readonly base: string
  readonly inputs: readonly string[]
  /** The text of each style sheet of the build. Empty without `keepsStyles`. */
  readonly styles: readonly string[]
  /** What the summary says about the differences from the project's own build. */
  readonly notices: readonly string[]
  private readonly assets: Bundle['assets']
  private readonly folder: string | undefined
  /** Set if the HTML file is the output of another bundler, which puts classic scripts beside it. */
  private readonly outputFolder: string | undefined
  private readonly scripts = new Map<string, Script | undefined>()

  constructor(entry: string, spec: ProgramSpec, options: BuildOptions = {}) {
    const jsdomFolder = findPeer('jsdom', entry)
    this.jsdom = createRequire(entry)(jsdomFolder) as Jsdom
    this.locationPrototype = loadLocationPrototype(jsdomFolder)
    countDomSteps(jsdomFolder)
    const bundle = needsBuild(entry) ? buildPage(entry, spec, options) : undefined
    this.base = bundle?.base ?? '/'
    this.assets = bundle?.assets ?? {}
    this.styles = bundle?.styles ?? []
    this.notices = describeOmittedPlugins(bundle?.omittedPlugins ?? [])
    this.folder = bundle === undefined ? dirname(entry) : bundle.publicFolder
    this.outputFolder = existsSync(join(dirname(entry), 'package.json')) ? undefined : dirname(entry)
    this.modules = bundle && compileBundle(`${entry}.js`, bundle)

    const dom = new this.jsdom.JSDOM(
      bundle === undefined ? decodeDocument(readFileSync(entry)) : (bundle.html ?? EMPTY_PAGE),
    )
    const { document } = dom.window
    const elements = [...(document.querySelectorAll('script') as DomObject[])]
    const classic = elements.filter((one) => CLASSIC_TYPE.test(one['type']))
    this.classicScripts = classic.filter((one) => !one['hasAttribute']('nomodule')).map((one) => toClassic(one, entry))
    const addresses = this.classicScripts.flatMap(({ address }) => address ?? []).filter((one) => !URL.canParse(one))
    const scriptFiles = addresses.flatMap(
      (one) => this.scriptPathOf(new URL(one, `file://${this.base}`).pathname) ?? [],
    )
    this.inputs = [...(bundle?.inputs ?? [entry]), ...scriptFiles]
    for (const element of elements) if (classic.includes(element) || element['type'] === 'module') element['remove']()
    this.html = dom.serialize()
    // jsdom reads its default style sheet on first use, which must not happen inside a run.
    dom.window['getComputedStyle'](document.body)
  }

  findFile(pathname: string): StoredResponse | undefined {
    const body = asOwnWork(() => this.read(pathname))
    if (body === undefined) return undefined
    const headers = [
      'content-type',
      CONTENT_TYPES[extname(pathname)] ?? 'text/plain',
      'content-length',
      `${body.length}`,
    ]
    return { head: { status: 200, words: 'OK', headers }, body }
  }

  findScript(pathname: string): Script | undefined {
    if (!this.scripts.has(pathname))
      this.scripts.set(
        pathname,
        asOwnWork(() => this.compileFile(pathname)),
      )
    return this.scripts.get(pathname)
  }

  private compileFile(pathname: string): Script | undefined {
    const file = this.scriptPathOf(pathname)
    if (file === undefined) return undefined
    const text = decodeDocument(readFileSync(file))
    const map = linkedSourceMap(file, text)
    const mapComment = map === undefined ? '' : registerSourceMap(file, map)
    return new Script(countSteps(text) + mapComment, { filename: pathToFileURL(file).href })
  }

  private read(pathname: string): Buffer | undefined {
    const name = this.nameOf(pathname)
    if (Object.hasOwn(this.assets, name)) return Buffer.from(this.assets[name]!, 'base64')
    const file = this.pathOf(pathname)
    return file === undefined ? undefined : readFileSync(file)
  }

  private scriptPathOf(pathname: string): string | undefined {
    return this.pathOf(pathname) ?? this.pathOf(pathname, this.outputFolder)
  }

  private pathOf(pathname: string, folder = this.folder): string | undefined {
    if (folder === undefined) return undefined
    const file = join(folder, this.nameOf(pathname))
    try {
      return isInside(folder, file) && statSync(file).isFile() ? file : undefined
    } catch {
      // Most paths are those of the API.
      return undefined
    }
  }

  private nameOf(pathname: string): string {
    const name = pathname.slice(pathname.startsWith(this.base) ? this.base.length : 1)
    return new URLSearchParams(`name=${name.replaceAll(/[+&]/g, encodeURIComponent)}`).get('name')!
  }
}

function describeOmittedPlugins(names: readonly string[]): readonly string[] {
  if (names.length === 0) return []
  const list = [...new Set(names)].join(', ')
  return [`The page was built without these Vite plugins, which usually only check, upload or repackage it: ${list}.`]
}

function compileBundle(file: string, { code, map }: Bundle): Script {
  const mapComment = registerSourceMap(file, map)
  return new Script(code + mapComment, { filename: pathToFileURL(file).href })
}

function toClassic(element: DomObject, entry: string): ClassicScript {
  const address = (element['getAttribute']('src') as string | null) ?? undefined
  const compile = (): Script => new Script(countSteps(element['text']), { filename: `petrel:${entry}` })
  const isDeferred = address !== undefined && ['defer', 'async'].some((name) => element['hasAttribute'](name))
  return { address, inline: address === undefined ? compile() : undefined, isDeferred }
}
