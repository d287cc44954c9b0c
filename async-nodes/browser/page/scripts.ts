/** Runs the scripts of a page: those of its HTML file, and those that they add. */
import { remark } from '../../../checks/remarks.ts'
import type { Program } from '../../../nodejs/host/program.ts'
import { ADD_SCRIPT_HOST } from '../missing/remedies.ts'
import { type Dom, type DomObject, put } from './dom.ts'
import type { Site } from './site.ts'

/** How long the host of static files takes to answer. */
const LOAD_MS = 1

/** Resolves to the exports of the page's module, once its top-level `await` has ended. */
export async function runScripts(dom: Dom, site: Site, program: Program): Promise<object> {
  const { window } = dom
  for (const notice of site.notices) program.context.kernel.notice(remark('stated limit', notice))
  const context = dom.getInternalVMContext()
  const runFile = (element: DomObject): boolean => {
    const url = new URL(element['src'])
    const script = url.origin === window['location'].origin ? site.findScript(url.pathname) : undefined
    if (script === undefined) program.absent.probed(`the script ${url.href}`, ADD_SCRIPT_HOST)
    put(window['document'], 'currentScript', element)
    if (script !== undefined) program.call(() => script.runInContext(context), undefined, [])
    put(window['document'], 'currentScript', null)
    return script !== undefined
  }
  loadAddedElements(window, runFile, program)

  const deferredLast = [...site.classicScripts].sort((a, b) => Number(a.isDeferred) - Number(b.isDeferred))
  for (const { address, inline } of deferredLast)
    if (inline === undefined) runFile(Object.assign(window['document'].createElement('script'), { src: address }))
    else program.call(() => inline.runInContext(context), undefined, [])
  const meta = { url: new URL(`${site.base}page.js`, window['location'].href).href }
  const runModules = site.modules?.runInContext(context) as ((meta: object) => Promise<object | undefined>) | undefined
  return (await runModules?.(meta)) ?? {}
}

/** Bundlers load chunks and style sheets by adding an element, and wait for its `load` event. */
function loadAddedElements(window: DomObject, runFile: (element: DomObject) => boolean, program: Program): void {
  const load = (element: DomObject): void => {
    const isLoaded = element['nodeName'] === 'LINK' || runFile(element)
    element['dispatchEvent'](new window['Event'](isLoaded ? 'load' : 'error'))
  }
  const isLoadable = ({ nodeName, src, rel }: DomObject): boolean =>
    nodeName === 'SCRIPT' ? src !== '' : nodeName === 'LINK' && rel === 'stylesheet'
  const observer = new window['MutationObserver']((records: readonly DomObject[]) => {
    const added = records.flatMap(({ addedNodes }) => [...(addedNodes as DomObject[])])
    const changed = records.flatMap(({ type, target }) =>
      type === 'attributes' && target.nodeName === 'LINK' ? target : [],
    )
    for (const element of new Set([...added, ...changed].filter(isLoadable))) program.wake(() => load(element), LOAD_MS)
  })
  for (const parent of [window['document'].head, window['document'].body]) observer.observe(parent, { childList: true })
  observer.observe(window['document'], { subtree: true, attributeFilter: ['rel'] })
}
