/** Notices the elements and attributes that do something in Chromium, and nothing in a page. */
import type { AbsentFeatures } from '../../../nodejs/host/absent-features.ts'
import { MISSING_ATTRIBUTES } from '../missing/census.ts'
import { findRemedy } from '../missing/remedies.ts'
import { withoutDomSteps } from './dom-steps.ts'
import { type DomObject, put } from './dom.ts'

const ELEMENT_NODE = 1
/** The tab obeys these, although no member reflects them. */
const OBEYED = /\[(?:form(?:action|enctype|method)|enctype|download)\]$/
/** These have their members, so the comparison with Chromium does not show that they load nothing. */
const NOT_LOADED = ['img[onload]', 'iframe[src]']
const UNSUPPORTED = new Set([...MISSING_ATTRIBUTES.split(/\s+/).filter((name) => !OBEYED.test(name)), ...NOT_LOADED])
const ATTRIBUTES = [...new Set([...UNSUPPORTED].map((name) => name.slice(name.indexOf('[') + 1, -1))), 'http-equiv']
const IMAGE_LOADING = [
  'the loading of images',
  'Replace the code that waits for an image with the modules option',
] as const

export function watchElements(window: DomObject, absent: AbsentFeatures): void {
  const { document, Element, Document } = window
  // The page may patch these, and a field of a form may hide them.
  const { getAttributeNames, getAttribute, querySelectorAll } = Element.prototype
  const report = (name: string): void => absent.probed(name, findRemedy(name))
  const checkElement = (element: DomObject): void => {
    for (const attribute of getAttributeNames.call(element) as string[]) {
      const name = [`[${attribute}]`, `${element['localName']}[${attribute}]`].find((one) => UNSUPPORTED.has(one))
      const isRefresh = attribute === 'http-equiv' && /^refresh$/i.test(getAttribute.call(element, attribute))
      if (name !== undefined) report(name)
      else if (isRefresh && element['closest']('noscript') === null) report('meta[http-equiv=refresh]')
    }
  }
  const checkTree = (root: DomObject): void => {
    if (root['nodeType'] !== ELEMENT_NODE) return
    checkElement(root)
    if (root['firstElementChild'] !== null) querySelectorAll.call(root, '*').forEach(checkElement)
  }
  const checkChanges = (records: readonly DomObject[]): void => {
    for (const { type, target, addedNodes } of records)
      if (type === 'attributes') checkElement(target)
      else addedNodes.forEach(checkTree)
  }
  const observer = new window['MutationObserver']((records: readonly DomObject[]) => {
    withoutDomSteps(() => checkChanges(records))
  })
  observer.observe(document, { subtree: true, childList: true, attributeFilter: ATTRIBUTES })
  checkTree(Reflect.get(Document.prototype, 'documentElement', document) as DomObject)
  watchImages(window, () => absent.probed(...IMAGE_LOADING))
}

/** React listens to each image that it renders, so a listener counts only on one that is made with `new Image()`. */
function watchImages(window: DomObject, report: () => void): void {
  const { HTMLElement, HTMLImageElement, EventTarget } = window
  const { get, set } = Object.getOwnPropertyDescriptor(HTMLElement.prototype, 'onload')!
  Object.defineProperty(HTMLImageElement.prototype, 'onload', {
    configurable: true,
    get: get!,
    set(this: DomObject, handler: unknown): void {
      if (typeof handler === 'function') report()
      set!.call(this, handler)
    },
  })
  function addEventListener(this: DomObject, type: unknown, ...items: unknown[]): void {
    if (type === 'load') report()
    EventTarget.prototype.addEventListener.call(this, type, ...items)
  }
  const construct = (Image: new () => object, items: unknown[]): object => {
    const image = Reflect.construct(Image, items) as object
    put(image, 'addEventListener', addEventListener)
    return image
  }
  put(window, 'Image', new Proxy(window['Image'] as new () => object, { construct }))
}
