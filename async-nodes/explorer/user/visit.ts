/** The exploring user in one run. A tab's process ends with each page, so the user's state lives here, outside it. */
import type { Head } from '../../../nodejs/builtins/http/fetch/exchange.ts'
import type { Program } from '../../../nodejs/host/program.ts'
import { crashOf, examine } from '../../../nodejs/host/thrown.ts'
import { BROWSER_ROLE } from '../../../sim/faults/tab-faults.ts'
import type { Millis } from '../../../sim/machine/machine.ts'
import type { World } from '../../../sim/world.ts'
import { isIgnored } from '../../browser/missing/verdicts.ts'
import type { HeaderPairs, ResponseListener, TabRequest } from '../../browser/network/messages.ts'
import { put } from '../../browser/page/dom.ts'
import type { Tab } from '../../browser/tab.ts'
import type { ResolvedRole } from '../../definition.ts'
import type { Visitor } from '../../run/visitor.ts'
import { hasOwnStart } from '../../role-check.ts'
import type { DomElement, DomWindow } from '../page/dom.ts'
import { readScreen, type Screen, type View } from '../page/screen.ts'
import type { OuterSheets } from '../page/styles.ts'
import { findOffer, type Guide } from './guide.ts'
import { Hands } from './hands.ts'
import { listOffers, type LiveOffer } from './offers.ts'
import { OpenPage } from './open-page.ts'
import { createRecord, isFromScript, type PageRequest, type Phase, recordResponse } from './requests.ts'
import { describeStep, isHasty } from './steps.ts'
import { markerOf } from './values.ts'
import { createLog, type Moment, type PlannedStep, type StepRecord, type VisitLog } from './visit-log.ts'
import { optionsOf } from '../../explore-option.ts'

const POLL_MS = 100
/** A page is quiet after this long without a request or a change. It outlasts the usual delays of a search field. */
const QUIET_MS = 600
/** A clock or an animation changes the page for ever, so changes count only this long after a step. */
const MAX_CHANGING_MS = 2000
/** The user does not wait longer for a response, such as that of a long poll. */
const MAX_WAIT_MS = 8000
/** A page may repeat a failed request after a minute. */
const RETRIES_END_MS = 70_000
/** Enough for data that a page loads in the background. */
const AFTER_RELOAD_MS = 3000
/** A visit that comes later by these odd amounts shows other times, both absolute and relative. */
const LATER_MS = { beforeSteps: 61_300, beforeReload: 7300 }
/** A service that is not listening by then may be one that never does. */
const MAX_SERVER_START_MS = 30_000
/** No step takes this long, so the tab is stuck in its `start`. */
const MAX_STEP_MS = 150_000
/** What code throws when it computes with a size of 0, or draws on a canvas without a context. */
const ERRORS_OF_EMPTY_VALUES: ReadonlySet<string> = new Set(['TypeError', 'RangeError'])
/** The headers by which an application says who the user is. */
const IDENTITY_HEADER = /^(?:authorization|apikey|x-.*)$/

export interface VisitPlan {
  readonly guide: Guide
  /** Set for the run that shows which places vary with time and chance alone. */
  readonly isLater?: boolean
}

export class Visit implements Visitor {
  readonly log: VisitLog = createLog()
  isDone = false
  /** The address at which the tab opens, if it is not the role's own. */
  private readonly firstAddress: string | undefined
  private readonly role: ResolvedRole
  private readonly plan: VisitPlan
  private readonly linkedSheets = new Map<string, PageRequest>()
  private world!: World
  private tab!: Tab
  private phase: Phase = 'start'
  private page: OpenPage | undefined
  private hasArrived = false
  private progressMs = 0
  private activeMs = 0
  /** The requests of earlier steps and earlier pages are not waited for. */
  private firstAwaited = 0
  private firstOfPage = 0
  private lateFields: readonly DomElement[] | undefined

  constructor(role: ResolvedRole, plan: VisitPlan) {
    const first = plan.guide.upcoming
    this.role = role
    this.plan = plan
    this.firstAddress = first?.verb === 'open' && !hasOwnStart(role) ? first.address : undefined
  }

  /** The run ends at this time unless the user has got further by then. */
  get deadlineMs(): Millis {
    return Math.ceil(this.progressMs + MAX_STEP_MS)
  }

  /** A role with its own `start` logs in at its own address first. */
  chooseFirstAddress(ofRole: URL): URL {
    return this.firstAddress === undefined ? ofRole : new URL(this.firstAddress, ofRole)
  }

  attach(world: World): void {
    this.world = world
  }

  /** The user comes once the servers are up. */
  async arrive(tab: Tab): Promise<void> {
    const { program } = tab.pipes.host
    this.tab = tab
    this.page = undefined
    this.firstAwaited = this.log.requests.length
    this.firstOfPage = this.log.requests.length
    if (this.hasArrived) return
    this.hasArrived = true
    const { nodes, kernels } = this.world
    const servers = nodes.filter(({ spec, role }) => spec.browser === undefined && role !== BROWSER_ROLE)
    const areUp = (): boolean => servers.every((node) => kernels.connections.isListening(node))
    while (!areUp() && this.world.nowMs < MAX_SERVER_START_MS) await program.sleep(POLL_MS)
    if (this.plan.guide.upcoming?.verb === 'open' && !hasOwnStart(this.role))
      this.begin(this.plan.guide.next(this.log)!, undefined, program)
  }

  watch(request: TabRequest): ResponseListener<Head> {
    const { log } = this
    const record = createRecord(request, log.steps.length - 1, this.phase)
    if (this.isTarget(record)) log.target = record
    if (request.destination === 'style') this.linkedSheets.set(request.url.href, record)
    log.requests.push(record)
    this.activeMs = this.world.nowMs
    return recordResponse(record, (isFirst) => {
      this.activeMs = this.world.nowMs
      if (isFirst && record === log.target) log.waiting = this.readView()
    })
  }

  noteError(error: unknown, isRejection: boolean, { place, spec, absent }: Program): void {
    const thrown = examine(error, place)
    const crash = crashOf({ thrown, isRejection, origin: undefined }, place, spec.file)
    const followsMeasuring = this.page?.measuredAtMs === this.world.nowMs && ERRORS_OF_EMPTY_VALUES.has(thrown.name)
    const feature = absent.findCause({ name: thrown.name, message: thrown.heading })?.name
    // The role has said that an ignored feature does not matter, so it excuses no error.
    const followsProbe = feature !== undefined && !isIgnored(feature, this.role.ignoreMissing ?? [])
    const lack = followsMeasuring ? 'a size or a canvas' : followsProbe ? feature : undefined
    this.log.errors.push({ thrown, crash, step: this.log.steps.length - 1, lack })
  }

  async continueOn(tab: Tab): Promise<void> {
    if (this.isDone) return
    const page = this.enter(tab)
    if (this.phase === 'reload') await this.lookAfterReload(page)
    else await this.takeSteps(page)
  }

  /** A page may get a response while it is still loading, before the user has entered it. */
  private readView(): View | undefined {
    const { page } = this.tab
    return page && readScreen(page.window as DomWindow, this.listSheets()).view
  }

  private listSheets(): OuterSheets {
    const site = this.role.site!()
    const findLinked = (address: string): string | undefined =>
      this.linkedSheets.get(address)?.answer ??
      ('findFile' in site && URL.canParse(address)
        ? site.findFile(new URL(address).pathname)?.body.toString()
        : undefined)
    return { built: 'styles' in site ? site.styles : [], findLinked }
  }

  private enter(tab: Tab): OpenPage {
    const page = new OpenPage(tab, this.listSheets())
    put(page.window, 'alert', (text: unknown) => void this.log.shownTexts.add(`alert: ${String(text)}`))
    put(page.window, 'prompt', () => this.answerPrompt())
    this.page = page
    return page
  }

  private async takeSteps(page: OpenPage): Promise<void> {
    const { log, plan } = this
    const options = optionsOf(this.role)
    const hands = new Hands({ window: page.window, readScreen: page.readScreen, sleep: page.sleep, options })
    while (!this.isDone) {
      await this.waitUntilQuiet(page)
      if (plan.isLater === true && this.world.nowMs < LATER_MS.beforeSteps) await this.pause(page, LATER_MS.beforeSteps)
      const screen = await this.waitForControls(page)
      const offers = listOffers(screen, page.window.location, options.avoid ?? [])
      const asksForPassword = screen.controls.some(({ element }) => element.type === 'password')
      const moment = { view: screen.view, offers: offers.map(({ offer }) => offer), asksForPassword }
      const last = log.steps.at(-1)
      if (last !== undefined) last.after = moment
      const next = plan.guide.next(log)
      if (next === undefined) return this.finish(true)
      const record = this.begin(next, moment, page.program)
      if (!(await this.perform(record, page, hands, screen, offers))) return this.finish(false)
    }
  }

  /** Returns false if the screen lacks the control of the step. */
  private async perform(
    record: StepRecord,
    page: OpenPage,
    hands: Hands,
    screen: Screen,
    offers: readonly LiveOffer[],
  ): Promise<boolean> {
    const { step } = record
    if (step.verb === 'open') {
      if (step.address !== undefined) page.load(step.address)
    } else if (step.verb === 'look') await this.look(page)
    else if (step.verb === 'read') await this.readAgain(page)
    else if (step.verb === 'keep typing') this.lateFields = await hands.keepTyping(screen)
    else {
      const found = findOffer(step, offers, this.plan.isLater === true)
      if (found === undefined) return false
      await hands.perform(step, found, screen, record)
    }
    return true
  }

  private begin(planned: PlannedStep, before: Moment | undefined, { ctx }: Program): StepRecord {
    const record: StepRecord = { ...planned, before, markers: [], hasPassword: false }
    ctx.history.invoke(planned.id, { action: describeStep(planned.step) })
    ctx.history.ok(planned.id, null)
    if (this.plan.guide.upcoming?.verb === 'look') this.log.shownTexts.clear()
    this.log.steps.push(record)
    this.phase = 'steps'
    this.firstAwaited = this.log.requests.length
    this.progressMs = this.world.nowMs
    return record
  }

  private async look(page: OpenPage): Promise<void> {
    const { log, lateFields } = this
    log.lookedAtMs = page.nowMs
    await this.pause(page, RETRIES_END_MS + (this.plan.isLater === true ? LATER_MS.beforeReload : 0))
    await this.waitUntilQuiet(page)
    log.final = page.readScreen().view
    const routes = log.requests.slice(this.firstOfPage).flatMap(({ isPending, route }) => (isPending ? route : []))
    log.pending = { routes, longestTimerMs: page.longestTimerMs }
    if (lateFields !== undefined)
      log.lateFields = { typed: lateFields.length, left: lateFields.filter(({ isConnected }) => isConnected).length }
    this.lateFields = undefined
    this.phase = 'reload'
    page.load(page.window.location.href)
  }

  private async lookAfterReload(page: OpenPage): Promise<void> {
    const { log } = this
    await this.pause(page, AFTER_RELOAD_MS)
    await this.waitUntilQuiet(page)
    log.reloaded = page.readScreen().view
    await this.readAgain(page)
  }

  /** Ends the visit. */
  private async readAgain(page: OpenPage): Promise<void> {
    const { step } = this.log.steps.at(-1)!
    this.phase = 'reads'
    for (const address of 'reads' in step ? step.reads : [])
      await Promise.race([page.read(address, this.identityFor(address)), this.pause(page, MAX_WAIT_MS)])
    this.finish(true)
  }

  private async waitUntilQuiet(page: OpenPage): Promise<void> {
    const { upcoming } = this.plan.guide
    const startMs = page.nowMs
    const isAwaited = (): boolean => this.log.requests.slice(this.firstAwaited).some(({ isPending }) => isPending)
    const isBusy = (): boolean =>
      page.nowMs - this.activeMs < QUIET_MS || (!isHasty(upcoming) && (isAwaited() || page.isLeaving))
    this.activeMs = startMs
    while (isBusy() && page.nowMs - startMs < MAX_WAIT_MS) {
      await page.sleep(POLL_MS)
      if (!page.takeChange()) continue
      if (page.nowMs - startMs < MAX_CHANGING_MS) this.activeMs = page.nowMs
      // A message may be gone before the page is quiet.
      if (upcoming?.verb === 'look')
        for (const { type, text } of page.readScreen().view.lines) if (type === 'text') this.log.shownTexts.add(text)
    }
  }

  /** A page may show a splash screen for a while, without any request that the user could wait for. */
  private async waitForControls(page: OpenPage): Promise<Screen> {
    const startMs = page.nowMs
    const isPatient = (): boolean => !isHasty(this.plan.guide.upcoming) && page.nowMs - startMs < MAX_WAIT_MS
    let screen = page.readScreen()
    while (screen.controls.length === 0 && isPatient()) {
      await this.waitUntilQuiet(page)
      screen = page.readScreen()
    }
    return screen
  }

  private async pause(page: OpenPage, forMs: Millis): Promise<void> {
    this.progressMs = page.nowMs
    await page.sleep(forMs)
  }

  private isTarget({ wireName }: PageRequest): boolean {
    const aim = this.world.faultDriver.plan[0]?.aim
    const step = this.log.steps.findIndex(({ id }) => id === aim?.afterOperation)
    if (step < 0 || wireName !== aim!.name) return false
    const earlier = this.log.requests.filter((one) => one.step >= step && one.wireName === wireName)
    return earlier.length === (aim!.skip ?? 0)
  }

  private identityFor(address: string): HeaderPairs {
    const { origin } = new URL(address)
    const own = this.log.requests.filter((one) => isFromScript(one) && one.request.url.origin === origin)
    const headers = own.flatMap(({ request }) => request.headers).filter(([name]) => IDENTITY_HEADER.test(name))
    return [...new Map(headers)]
  }

  private answerPrompt(): string | null {
    const record = this.log.steps.at(-1)
    if (record === undefined || !('number' in record.step)) return null
    const marker = markerOf(record.step.number, 0)
    record.markers.push(marker)
    return marker
  }

  private finish(isComplete: boolean): void {
    this.log.isComplete = isComplete
    this.isDone = true
    this.page = undefined
  }
}
