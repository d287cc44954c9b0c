/** The little of jsdom's types that pages need. It is an optional peer, and Petrel compiles without the DOM's types. */

// oxlint-disable-next-line typescript/no-explicit-any -- A window and its objects have hundreds of members.
export type DomObject = Record<string, any>

export interface JsdomError extends Error {
  readonly type: string
  /** What jsdom 26 calls the cause. */
  readonly detail?: unknown
}

export interface Dom {
  readonly window: DomObject
  getInternalVMContext(): object
  serialize(): string
}

export interface Jsdom {
  readonly JSDOM: new (html: string, options?: object) => Dom
  readonly VirtualConsole: new () => { on(type: 'jsdomError', listener: (error: JsdomError) => void): unknown }
}

/** Sets a global or a member, whatever kind of property it was. */
export function put(owner: object, name: string, value: unknown): void {
  Object.defineProperty(owner, name, { value, writable: true, configurable: true })
}
