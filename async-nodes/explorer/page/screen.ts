/** Reads what a person sees on a page, and which controls that person can reach. */
import { collapseSpace, type DomElement, type DomNode, type DomWindow, ELEMENT_NODE, TEXT_NODE } from './dom.ts'
import {
  type ControlRole,
  describeIcon,
  holdsText,
  isCheckable,
  isChecked,
  isEditor,
  nameOf,
  roleOf,
  textIn,
} from './roles.ts'
import { isHiding } from './style-sheet.ts'
import { type OuterSheets, type Style, Styles } from './styles.ts'

/** One thing on the screen. A `shape` is an element without content, such as a spinner or an icon. */
export interface Line {
  readonly type: 'text' | 'check' | 'field' | 'enabled' | 'disabled' | 'link' | 'shape'
  readonly text: string
  /** The tags of its element and that element's ancestors. */
  readonly place: string
}

/** What a screen shows, as plain data. */
export interface View {
  /** The path, the query and the fragment. */
  readonly address: string
  readonly lines: readonly Line[]
  /** The elements that have content, in the form of a `shape`. */
  readonly boxes: ReadonlySet<string>
  /** Whatever else may tell a person something: the classes, states and titles of all elements. */
  readonly marks: string
}

export interface Control {
  readonly element: DomElement
  readonly role: ControlRole
  readonly name: string
  readonly place: string
  readonly isDisabled: boolean
  /** False if the pointer passes through it. Pages often do that to a button until its form is complete. */
  readonly takesPointer: boolean
}

export interface Screen {
  readonly view: View
  /** The controls that are neither hidden nor behind a dialog, in the order of the document. */
  readonly controls: readonly Control[]
  /** The dialog or the menu that keeps a person from the rest of the page. */
  readonly overlay: DomElement | undefined
}

/** What an element passes on to its content. */
interface Inherited {
  readonly place: string
  readonly isVisible: boolean
  readonly takesPointer: boolean
  readonly isInert: boolean
  readonly isDisabled: boolean
  /** Whether it is a control or a label, or lies within one. */
  readonly isInControl: boolean
}

const UNRENDERED_TAGS: ReadonlySet<string> = new Set(['script', 'style', 'template', 'noscript', 'datalist'])
/** Their content is not text of the page. */
const OPAQUE_TAGS: ReadonlySet<string> = new Set(['svg', 'select', 'textarea'])
const PICTURE = /\/(?:img|svg|canvas|video|iframe|embed|object)$/
const MARKS = ['class', 'title', 'aria-invalid', 'aria-selected', 'aria-current', 'aria-pressed']
/** The first classes of an element say what it is. */
const MAX_SHAPE_LENGTH = 40

export function readScreen(window: DomWindow, sheets: OuterSheets): Screen {
  const reader = new ScreenReader(new Styles(window, sheets))
  const { body } = window.document
  const top = { place: '', isVisible: true, takesPointer: true, isInert: false, isDisabled: false, isInControl: false }
  if (body !== null) reader.readElement(body, top)
  const { lines, boxes, marks, controls, dialog, menu, hasBlockedControls } = reader
  const view = { address: addressOf(window.location), lines, boxes, marks: marks.sort().join() }
  return {
    view,
    controls: dialog === undefined ? controls : controls.filter(({ element }) => isInOrAbove(element, dialog, menu)),
    overlay: (hasBlockedControls ? menu : undefined) ?? dialog,
  }
}

/** Whether a screen has no text, no control, and nothing that may be a picture. */
export function isBlank({ lines }: View): boolean {
  return lines.every(({ type, place }) => type === 'shape' && !PICTURE.test(place))
}

export function addressOf({ pathname, search, hash }: URL): string {
  return pathname + search + hash
}

/** A menu that was opened from a dialog is often rendered outside it. */
function isInOrAbove(element: DomElement, dialog: DomElement, menu: DomElement | undefined): boolean {
  return dialog.contains(element) || menu?.contains(element) === true
}

class ScreenReader {
  readonly lines: Line[] = []
  readonly boxes = new Set<string>()
  readonly marks: string[] = []
  readonly controls: Control[] = []
  /** The last dialog, and the last menu or list of options after it. */
  dialog: DomElement | undefined
  menu: DomElement | undefined
  hasBlockedControls = false
  private readonly styles: Styles

  constructor(styles: Styles) {
    this.styles = styles
  }

  readElement(element: DomElement, outer: Inherited): void {
    if (UNRENDERED_TAGS.has(element.localName)) return
    const style = this.styles.of(element)
    if ((style.display ?? defaultDisplayOf(element)) === 'none') return
    const isClickable = style.cursor === 'pointer' && !outer.isInControl && element.localName !== 'label'
    const role = roleOf(element) ?? (isClickable ? 'element' : undefined)
    const own = inherit(element, style, role, outer)
    if (own.isVisible) this.describe(element, role, own)
    if (OPAQUE_TAGS.has(element.localName) || isEditor(element)) return
    if (element.shadowRoot !== null) this.readContent(element.shadowRoot, own)
    const isFolded = element.localName === 'details' && !element.hasAttribute('open')
    const summary = isFolded ? element.querySelector('summary') : null
    if (summary !== null) this.readElement(summary, own)
    if (!isFolded) this.readContent(element, own)
  }

  private readContent(parent: DomNode, own: Inherited): void {
    let text = ''
    for (let child = parent.firstChild; child !== null; child = child.nextSibling) {
      const { nodeType } = child
      if (nodeType === TEXT_NODE) text += child.textContent
      else if (nodeType === ELEMENT_NODE) this.readElement(child as DomElement, own)
    }
    text = collapseSpace(text)
    if (text !== '' && own.isVisible) this.lines.push({ type: 'text', text, place: own.place })
  }

  private describe(element: DomElement, role: ControlRole | undefined, own: Inherited): void {
    const marks = MARKS.map((name) => element.getAttribute(name) ?? '')
    this.marks.push(marks.join('|'))
    if (!own.isInert) this.noteOverlay(element)
    if (role === 'element') this.addControl(element, role, firstTextIn(element), own)
    else if (role !== undefined) return this.describeControl(element, role, own)
    const shape = `<${element.localName} ${marks[0]!.slice(0, MAX_SHAPE_LENGTH)}>`
    if (element.firstChild !== null && element.localName !== 'svg') this.boxes.add(shape)
    else this.lines.push({ type: 'shape', text: shape, place: own.place })
  }

  private noteOverlay(element: DomElement): void {
    const role = element.getAttribute('role') ?? element.localName
    if (role === 'menu' || role === 'listbox') this.menu = element
    const isDialog = role === 'dialog' || role === 'alertdialog'
    if (!isDialog || element.getAttribute('aria-modal') === 'false') return
    this.dialog = element
    this.menu = undefined
  }

  private describeControl(element: DomElement, role: ControlRole, own: Inherited): void {
    const name = nameOf(element)
    const add = (type: Line['type'], text: string): void => void this.lines.push({ type, text, place: own.place })
    if (holdsText(element) || element.localName === 'select') add('field', `${name} = ${textIn(element)}`)
    else if (isCheckable(role)) add('check', `[${isChecked(element) ? 'x' : ' '}] ${name || rowOf(element)}`)
    else if (element.hasAttribute('aria-label')) add('text', name)
    add(role === 'link' ? 'link' : isDisabled(element, role, own) ? 'disabled' : 'enabled', `${role} "${name}"`)
    this.addControl(element, role, name, own)
  }

  private addControl(element: DomElement, role: ControlRole, name: string, own: Inherited): void {
    const { place, takesPointer, isInert } = own
    this.hasBlockedControls ||= isInert || !takesPointer
    if (isInert) return
    this.controls.push({ element, role, name, place, takesPointer, isDisabled: isDisabled(element, role, own) })
  }
}

function inherit(element: DomElement, style: Style, role: ControlRole | undefined, outer: Inherited): Inherited {
  const { localName } = element
  const { visibility, 'pointer-events': pointerEvents } = style
  const isInherited = (value: string | undefined): boolean => value === undefined || value === 'inherit'
  return {
    place: `${outer.place}/${localName}`,
    isVisible: isInherited(visibility) ? outer.isVisible : !isHiding(visibility),
    takesPointer: isInherited(pointerEvents) ? outer.takesPointer : !isHiding(pointerEvents),
    isInert: outer.isInert || element.hasAttribute('inert') || element.getAttribute('aria-hidden') === 'true',
    isDisabled: outer.isDisabled || (localName === 'fieldset' && element.hasAttribute('disabled')),
    isInControl: outer.isInControl || localName === 'label' || (role !== undefined && role !== 'element'),
  }
}

function isDisabled(element: DomElement, role: ControlRole, own: Inherited): boolean {
  const isInDisabledFieldset = own.isDisabled && role !== 'link'
  return isInDisabledFieldset || element.hasAttribute('disabled') || element.getAttribute('aria-disabled') === 'true'
}

/** The rules of a browser's own style sheet that hide an element. */
function defaultDisplayOf(element: DomElement): string | undefined {
  const isDialog = element.localName === 'dialog'
  const isPopover = element.hasAttribute('popover')
  const isOpen = (isDialog && element.hasAttribute('open')) || (isPopover && element.matches(':popover-open'))
  return ((isDialog || isPopover) && !isOpen) || element.hasAttribute('hidden') ? 'none' : undefined
}

/** How many ancestors of a control may belong to its row. */
const MAX_ROW_DEPTH = 5
const MAX_ROW_LENGTH = 30

/** The first other text around a control, which tells the rows of a list apart. */
export function rowOf(element: DomElement): string {
  let ancestor = element.parentElement
  for (let depth = 0; ancestor !== null && depth < MAX_ROW_DEPTH; depth++) {
    const text = findOtherText(ancestor, element)
    if (text !== undefined) return text.slice(0, MAX_ROW_LENGTH)
    ancestor = ancestor.parentElement
  }
  return ''
}

function firstTextIn(element: DomElement): string {
  return (
    findOtherText(element, undefined)?.slice(0, MAX_ROW_LENGTH) ??
    element.getAttribute('title') ??
    describeIcon(element)
  )
}

function findOtherText(node: DomNode, control: DomElement | undefined): string | undefined {
  if (node.nodeType === TEXT_NODE) return collapseSpace(node.textContent) || undefined
  const { localName } = node as DomElement
  if (node === control || localName === 'button' || UNRENDERED_TAGS.has(localName)) return undefined
  for (let child = node.firstChild; child !== null; child = child.nextSibling) {
    const text = findOtherText(child, control)
    if (text !== undefined) return text
  }
  return undefined
}
