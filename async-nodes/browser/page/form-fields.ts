/** The named properties of a form: `form.email` is its field with that name or id, and hides any other member. */
import { isReadByTool } from './callers.ts'
import type { DomObject } from './dom.ts'

/** jsdom takes the prototype of each new element from the classes that the window has under this key. */
const CLASSES = Symbol.for('[webidl2js] constructor registry')

/** Each form gets a prototype of its own, which looks for a field before it passes a key on. */
export function installNamedFields(window: DomObject): void {
  const { prototype } = window['HTMLFormElement']
  const listElements = Object.getOwnPropertyDescriptor(prototype, 'elements')!.get!
  const { getElementsByTagName } = window['Element'].prototype
  const classes = Reflect.get(window, CLASSES) as DomObject
  classes['HTMLFormElement'] = {
    get prototype(): object {
      return createPrototype(prototype, window, (form) => ({
        fields: listElements.call(form),
        images: getElementsByTagName.call(form, 'img'),
      }))
    },
  }
}

/** Live collections, which jsdom keeps up to date. */
interface Members {
  readonly fields: DomObject
  readonly images: DomObject
}

function createPrototype(shared: object, window: DomObject, listMembers: (form: object) => Members): object {
  /** A field keeps a name that has once found it, for as long as it belongs to the form. */
  const pastNames = new Map<string, DomObject>()
  let form: object | undefined
  let members: Members | undefined
  const findField = (key: string | symbol): unknown => {
    if (typeof key !== 'string' || form === undefined) return undefined
    members ??= listMembers(form)
    const found = (members.fields['namedItem'](key) ?? members.images['namedItem'](key)) as DomObject | null
    if (found?.['localName'] !== undefined) pastNames.set(key, found)
    const past = pastNames.get(key)
    return found ?? (past?.['form'] === form ? past : undefined)
  }
  const isForm = (value: object): boolean => Object.getPrototypeOf(value) === own
  function get(target: object, key: string | symbol, receiver: object): unknown {
    if (form === undefined && typeof key === 'string' && isForm(receiver)) form = receiver
    const field = findField(key)
    // Petrel and its tools need the form's real `style`, `id` or `elements`.
    return field === undefined || isReadByTool(get) ? Reflect.get(target, key, receiver) : field
  }
  function has(target: object, key: string | symbol): boolean {
    form ??= [...(window['document'].forms as object[])].find(isForm)
    return (findField(key) !== undefined && !isReadByTool(has)) || key in target
  }
  const own = new Proxy(Object.create(shared) as object, { get, has })
  return own
}
