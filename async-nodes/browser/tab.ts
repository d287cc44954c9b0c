import type { BrowserTask, TabSignal } from '../../sim/faults/tab-faults.ts'
import { ANY_PORT, type ProcessFailure } from '../../sim/machine/kernel.ts'
import type { NodeId } from '../../sim/machine/machine.ts'
import { fatal, type IoHost } from '../io/host.ts'
import { CloseEvent } from '../io/sockets.ts'
import type { Page, Role } from '../types.ts'
import { createChannelClass } from './channels.ts'
import { createClipboard } from './clipboard.ts'
import { ProgressEvent, StorageEvent, type TabEvent } from './events.ts'
import { reportMissing } from './missing/verdicts.ts'
import type { StoredResponse } from './network/cache.ts'
import { createEventSourceClass } from './network/event-source.ts'
import { createFetch, createRequestClass, createSendBeacon } from './network/fetch.ts'
import type { TabRequest } from './network/messages.ts'
import { type NetworkSetup, TabNetwork, USER_AGENT } from './network/network.ts'
import { refererOf } from './network/request-headers.ts'
import { createTabSocketClass } from './network/web-socket.ts'
import { createXhrClass, XMLHttpRequestEventTarget, XMLHttpRequestUpload } from './network/xhr.ts'
import { type Arrival, DocumentLoader, type Navigation, OWN_FILE, type ServedDocument } from './page/documents.ts'
import { type HistoryEntry, nextEntry } from './page/history-entry.ts'
import { LoadedPage, type PageContent } from './page/page.ts'
import { Resources } from './page/resources.ts'
import { ServedSite } from './page/served-site.ts'
import type { Site } from './page/site.ts'
import type { WindowSetup } from './page/window.ts'
import { PagePipes } from './pipes.ts'
import { PlainWindow } from './plain-window.ts'
import type { Profile, Session } from './profile.ts'
import { FileReader } from './storage/file-reader.ts'
import { createIndexedDb, INDEXED_DB_GLOBALS } from './storage/indexeddb/factory.ts'
import { Lock, LockManager } from './storage/lock-manager.ts'
import { CachedArea, createSessionArea, type StorageChange } from './storage/storage-areas.ts'
import { createStorage, createStorageClass, describeWrite, QuotaExceededError } from './storage/web-storage.ts'
import { createTimers } from './timers.ts'

/** Tabs of a restored session load together, and others one after another. */
const MAX_LOAD_DELAYS_MS = [0, 5, 500] as const
/** A user tries again at this interval while the site cannot be reached. A stand-in may never listen, so not for ever. */
const REACHING = { everyMs: 100, maxMs: 60_000 }
/** A login takes a few loads. After more, the user waits longer before each, since a load from a server is slow. */
const RETRYING = { freeLoads: 5, firstWaitMs: 250, maxWaitMs: 10_000 }
/** A browser waits for a document or a script for ever, but its user does not. */
const PATIENCE_MS = 30_000

export interface TabSetup extends Pick<NetworkSetup, 'onRequest' | 'watch'> {
  readonly profile: Profile
  /** The address at which a new tab opens. */
  readonly url: URL
  /** Undefined for a tab without a DOM. */
  readonly site: Site | ServedSite | undefined
  readonly sessionStorage: Role['sessionStorage']
  /** Called when the document of a navigation has arrived, before the page unloads. */
  readonly onLeave: (navigation: Navigation, document: ServedDocument | undefined) => void
  readonly hasIndexedDb: boolean
  readonly ignoreMissing: NonNullable<Role['ignoreMissing']>
  /** The nodes that the name of a role reaches through a gateway. */
  readonly aliases: ReadonlyMap<string, readonly NodeId[]>
}

export function isBrowserTimer(timer: { readonly type?: string }): timer is BrowserTask | TabSignal {
  return timer.type === 'browser task' || timer.type === 'tab signal'
}

/** A tab from one load to the next. It owns the globals and the life cycle, which a page only passes on. */
export class Tab {
  readonly network: TabNetwork
  readonly documents: DocumentLoader
  page: LoadedPage | undefined
  private readonly resources: Resources
  private readonly setup: TabSetup
  readonly pipes: PagePipes
  readonly session: Session
  private readonly Storage = createStorageClass()
  private readonly cache: CachedArea
  private readonly localStorage: object
  private plain!: PlainWindow
  private globals!: Readonly<Record<string, unknown>>
  private indexedDb: Readonly<Record<string, unknown>> | undefined
  private isHidden = false
  private isAnnouncingUnload = false
  private isOnline: boolean

  constructor(host: IoHost, setup: TabSetup) {
    const { profile, onRequest, watch } = setup
    this.setup = setup
    this.pipes = new PagePipes(host, profile.tasks)
    this.session = profile.getSession(host.id, this.pipes.kernel.tabStatus.session, setup.sessionStorage)
    this.isOnline = this.pipes.kernel.tabStatus.isOnline
    this.cache = new CachedArea(this.pipes, profile.storage, (change) => this.announce(change))
    this.localStorage = createStorage(
      this.Storage,
      this.pipes,
      this.cache,
      () => profile.databases.transactions.fullFaults > 0,
    )
    this.network = new TabNetwork(this.pipes, {
      cookies: profile.cookies,
      cache: profile.httpCache,
      courier: profile.courier,
      keptConnections: this.session.keptConnections ?? [],
      onRequest,
      watch,
      address: () => this.address,
      baseUrl: () => (this.page?.window['document'].baseURI as string | undefined) ?? setup.url.href,
      clearStorage: () => this.clearStorage(),
      findFile: (request) => this.findFile(request),
      createSignal: () => new (this.page?.window['AbortController'] ?? AbortController)().signal as AbortSignal,
      createException: (message, name) =>
        new (this.page?.window['DOMException'] ?? DOMException)(message, name) as Error,
    })
    this.session.keptConnections = undefined
    this.resources = new Resources(this.network)
    this.documents = new DocumentLoader(this.resources)
    host.program.absent.report = (feature) => reportMissing(feature, setup.ignoreMissing, host.program)
    host.program.cleanups.push(() => this.leaveProfile())
  }

  /**
   * Replaces those of the node's `globals` that browsers have too. Returns the rest, as a prototype for the global
   * object during the tab's turns, which leaves no trace of them for other nodes.
   */
  install(globals: Record<string, unknown>): object {
    const { program } = this.pipes.host
    const members = this.listMembers()
    this.globals = this.createGlobals(globals)
    this.plain = new PlainWindow(program.absent, { url: this.setup.url, globals: this.globals, ...members })
    return this.plain.install(globals, this.setup.site === undefined)
  }

  /** Whether the user has waited too long for a document, a script or a style sheet. */
  get isStalled(): boolean {
    return this.resources.waitedMs > PATIENCE_MS
  }

  chooseLoadDelayMs(): number {
    return this.pipes.kernel.choices.choose('delay', 'the loading of its page', (random) => {
      const maxMs = MAX_LOAD_DELAYS_MS[Math.floor(random() * MAX_LOAD_DELAYS_MS.length)]!
      return random() * maxMs
    })
  }

  /** Shows the document to which the previous page has navigated, or else opens the tab's address. */
  async loadPage(site: Site | ServedSite): Promise<Page> {
    const { session } = this
    const { nextDocument } = session
    session.nextDocument = undefined
    const surplusLoads = ++session.unfinishedLoads - RETRYING.freeLoads
    if (surplusLoads > 0 && (site instanceof ServedSite || nextDocument !== undefined))
      await this.pipes.host.program.sleep(Math.min(RETRYING.maxWaitMs, RETRYING.firstWaitMs * 2 ** surplusLoads))
    const content = nextDocument === undefined ? await this.open(site) : { site, served: nextDocument }
    const setup = { url: content.served?.url ?? this.address, globals: this.globals, ...this.listMembers() }
    this.page = new LoadedPage({ ...content, entry: session.entry }, this.resources, setup, (navigation) =>
      this.navigate(navigation),
    )
    this.plain.showPage(this.page.window)
    if (content.served?.isOutage === true) this.noteOutage(content.served)
    const page = await this.page.run()
    this.network.hasFailedToLoad ||= this.page.isIncomplete
    return page
  }

  /** Unloads the page after the current task, and has the tab load it again. */
  reload(reason: string, arrival?: Arrival): void {
    const { program } = this.pipes.host
    for (const task of this.listUnloadTasks(arrival?.navigation !== undefined)) program.defer(task)
    program.defer(() => {
      const { session, address } = this
      const { url = address, document } = arrival ?? {}
      if (document !== undefined) {
        session.posted = document.isPosted ? { url, formUrl: this.chooseAddressToOpen() } : undefined
        session.keptConnections = this.network.listIdleConnections()
      }
      session.entry = this.chooseEntry(url, arrival?.navigation)
      session.address = url
      session.nextDocument = document
      this.page = undefined
      const isReload = document === undefined && url.href === address.href
      const failure: ProcessFailure = isReload
        ? { reason, ending: 'reloaded' }
        : { reason: `navigates to ${url.pathname}`, ending: 'navigated' }
      program.onEnd = () => program.context.kernel.fail(failure)
      program.die(0)
    })
  }

  /** The steps of handling a timer. Promise callbacks run between them, as they do between a browser's events. */
  listTasks(timer: BrowserTask | TabSignal): readonly (() => void)[] {
    if (timer.type === 'browser task') return [() => this.pipes.tasks.run(timer)]
    const onWindow = (type: string, fields?: object) => (): void => this.dispatch({ target: 'window', type, fields })
    const onDocument = (type: string) => (): void => this.dispatch({ target: 'document', type })
    const hide = (): void => this.setHidden(true)
    switch (timer.signal) {
      case 'unload':
        return this.listUnloadTasks(false)
      case 'freeze':
        return [onWindow('blur'), hide, onDocument('freeze')]
      case 'resume':
        return [onDocument('resume'), () => this.setHidden(false), onWindow('focus')]
      case 'network':
        return [() => this.updateOnline()]
    }
  }

  /** A page that navigates gets `beforeunload` earlier, before the request for the next document. */
  private listUnloadTasks(hasNavigated: boolean): readonly (() => void)[] {
    return [
      () => this.network.beginUnload(),
      ...(hasNavigated ? [] : [() => this.announceUnload()]),
      () => this.dispatch({ target: 'window', type: 'pagehide', fields: { persisted: false } }),
      () => this.setHidden(true),
      () => this.dispatch({ target: 'window', type: 'unload' }),
      () => this.network.closers.forEach((close) => close()),
    ]
  }

  private announceUnload(): void {
    this.isAnnouncingUnload = true
    this.dispatch({ target: 'window', type: 'beforeunload' })
    this.isAnnouncingUnload = false
  }

  /** The entry of the history for the next load. Without a navigation, the user has opened or reloaded the address. */
  private chooseEntry(url: URL, navigation: Navigation | undefined): HistoryEntry {
    const { address, page, session } = this
    const current = page?.readEntry() ?? session.entry
    const isSameAddress = url.href === address.href
    const referrer = navigation && refererOf({ url }, address)
    const isReload = navigation === undefined ? isSameAddress : navigation.cause === 'reload'
    if (isReload) return { ...current, type: 'reload', referrer: referrer ?? current.referrer }
    const replaces = navigation?.replaces === true || (isSameAddress && navigation?.post === undefined)
    return nextEntry(current, referrer ?? '', replaces)
  }

  private get address(): URL {
    if (this.page !== undefined) return new URL(this.page.window['location'].href as string)
    return this.session.address ?? this.setup.url
  }

  /** Reloading the outcome of a POST makes a browser ask whether to send it again, so the user goes back to the form. */
  private chooseAddressToOpen(): URL {
    const { address } = this
    const { posted } = this.session
    const isAtOutcome = posted?.url.pathname === address.pathname && posted.url.origin === address.origin
    return isAtOutcome ? posted.formUrl : address
  }

  /** A browser cannot open a page while it is offline, or before the server has started. */
  private async open(site: Site | ServedSite): Promise<PageContent> {
    this.session.address = this.chooseAddressToOpen()
    this.session.posted = undefined
    for (let waitedMs = 0; !this.canReachSite(waitedMs); waitedMs += REACHING.everyMs)
      await this.pipes.host.program.sleep(REACHING.everyMs)
    if (!(site instanceof ServedSite) && this.address.origin === this.setup.url.origin) return { site }
    return { site, served: await this.documents.open(this.address) }
  }

  private navigate(navigation: Navigation): void {
    const { url, post, isElsewhere = false } = navigation
    const { site, url: home, onLeave } = this.setup
    // A browser ignores a navigation that a listener of `beforeunload` begins.
    if (this.isAnnouncingUnload) return
    const leave = (arrival: Arrival): void => {
      // A page that is a file leaves during the call of an action, which may yet return by itself.
      this.pipes.host.program.defer(() => onLeave(navigation, arrival.document))
      this.reload('the page navigates', { ...arrival, navigation })
    }
    const isFile = !(site instanceof ServedSite) && post === undefined && url.origin === home.origin
    if (url.origin !== home.origin && !this.network.isReachable(url))
      throw fatal(
        'ERR_PETREL_NOT_SIMULATED',
        `The page leaves its origin for ${url.href}, which is not simulated. To follow it, add a service named "${url.hostname}".`,
      )
    if (isElsewhere) return this.documents.sendElsewhere(navigation)
    this.announceUnload()
    if (isFile) leave({ url, document: undefined })
    else this.documents.navigate(navigation, leave)
  }

  private clearStorage(): void {
    const { databases } = this.setup.profile
    this.session.items.clear()
    this.cache.write({ key: null, newValue: null })
    this.pipes.toBrowser('indexeddb', 'the clearing of its databases', () => databases.clear())
  }

  private findFile({ url, destination }: TabRequest): StoredResponse | undefined {
    const { site, url: home } = this.setup
    if (site === undefined || site instanceof ServedSite || url.origin !== home.origin) return undefined
    return destination === 'document' ? OWN_FILE : site.findFile(url.pathname)
  }

  private noteOutage({ url, status }: ServedDocument): void {
    const shown = status === undefined ? 'an empty error page' : `a document with status ${status}`
    this.pipes.host.program.ctx.note(`The tab shows ${shown} for ${url.pathname}`)
  }

  private canReachSite(waitedMs: number): boolean {
    const { kernel, host } = this.pipes
    if (!kernel.tabStatus.isOnline) return false
    const node = host.addresses.find(this.setup.url.hostname)
    if (node === undefined || node === host.id || waitedMs >= REACHING.maxMs) return true
    const ports = [ANY_PORT, this.network.destinationOf(this.setup.url).port]
    return (this.setup.aliases.get(node) ?? [node]).some((id) => ports.some((port) => kernel.isListening(id, port)))
  }

  private createGlobals(ofNode: Readonly<Record<string, unknown>>): Readonly<Record<string, unknown>> {
    const { pipes, Storage, network } = this
    const { profile, url } = this.setup
    const Request = createRequestClass(network)
    return {
      ...createTimers(ofNode),
      isSecureContext: true,
      devicePixelRatio: 1,
      reportError: (error: unknown) => pipes.host.program.uncaught(error, 'uncaughtException'),
      fetch: createFetch(network, Request),
      Request,
      WebSocket: createTabSocketClass(network),
      XMLHttpRequest: createXhrClass(network),
      EventSource: createEventSourceClass(network),
      localStorage: this.localStorage,
      sessionStorage: createStorage(Storage, pipes, createSessionArea(this.session.items)),
      BroadcastChannel: createChannelClass(pipes, profile.channels, url.origin),
      XMLHttpRequestEventTarget,
      XMLHttpRequestUpload,
      ProgressEvent,
      CloseEvent,
      Storage,
      StorageEvent,
      QuotaExceededError,
      Lock,
      LockManager,
      FileReader,
    }
  }

  private listMembers(): Pick<WindowSetup, 'window' | 'document' | 'navigator'> {
    return { window: this.windowMembers(), document: this.documentMembers(), navigator: this.navigatorMembers() }
  }

  /** The classes of IndexedDB are created on first use, since most tabs have none. */
  private windowMembers(): PropertyDescriptorMap {
    const describe = (name: string): PropertyDescriptor => ({
      configurable: true,
      get: () => (this.indexedDb ??= createIndexedDb(this.pipes, this.setup.profile.databases))[name],
      set(this: object, value: unknown): void {
        Object.defineProperty(this, name, { value, writable: true, configurable: true })
      },
    })
    return Object.fromEntries((this.setup.hasIndexedDb ? INDEXED_DB_GLOBALS : []).map((name) => [name, describe(name)]))
  }

  private documentMembers(): PropertyDescriptorMap {
    const { cookies } = this.setup.profile
    return {
      hidden: { configurable: true, get: () => this.isHidden },
      visibilityState: { configurable: true, get: () => (this.isHidden ? 'hidden' : 'visible') },
      hasFocus: { configurable: true, writable: true, value: () => !this.isHidden },
      cookie: {
        configurable: true,
        get: () => cookies.get(this.address, 'script'),
        set: (text: unknown) => cookies.set(String(text), this.address, 'script'),
      },
    }
  }

  private navigatorMembers(): PropertyDescriptorMap {
    const { locale } = this.pipes.host.program.region
    const members = {
      userAgent: USER_AGENT,
      platform: 'Linux x86_64',
      language: locale,
      languages: [locale],
      hardwareConcurrency: 1,
      cookieEnabled: true,
      locks: new LockManager(this.pipes, this.setup.profile.locks),
      clipboard: createClipboard(),
      sendBeacon: createSendBeacon(this.network),
    }
    return { ...Object.getOwnPropertyDescriptors(members), onLine: { configurable: true, get: () => this.isOnline } }
  }

  private dispatch(event: TabEvent): void {
    ;(this.page ?? this.plain).dispatch(event)
  }

  /** The event is a task of its own, so the cache may already have a newer value when it runs. */
  private announce(change: StorageChange): void {
    const { key, oldValue, newValue } = change
    this.pipes.trace('sees in localStorage', () => describeWrite(change), change.source)
    const fields = { key, oldValue, newValue, url: this.setup.url.href, storageArea: this.localStorage }
    this.pipes.queue(() => this.dispatch({ target: 'window', type: 'storage', fields }))
  }

  private setHidden(isHidden: boolean): void {
    this.isHidden = isHidden
    this.dispatch({ target: 'document', type: 'visibilitychange', bubbles: true })
  }

  private updateOnline(): void {
    const { isOnline } = this.pipes.kernel.tabStatus
    if (isOnline === this.isOnline) return
    this.isOnline = isOnline
    this.dispatch({ target: 'window', type: isOnline ? 'online' : 'offline' })
  }

  private leaveProfile(): void {
    const { pipes } = this
    const { locks, storage, channels } = this.setup.profile
    if (this.page !== undefined) {
      this.session.address = this.address
      this.session.entry = { ...this.page.readEntry(), type: 'reload' }
    }
    storage.caches.delete(this.cache)
    for (const end of channels) if (end.page === pipes) channels.delete(end)
    pipes.toBrowser('locks', 'the release of all its locks', () => locks.remove(({ page }) => page === pipes))
    this.network.leave()
  }
}
