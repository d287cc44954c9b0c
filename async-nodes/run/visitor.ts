import type { Head } from '../../nodejs/builtins/http/fetch/exchange.ts'
import type { Program } from '../../nodejs/host/program.ts'
import type { World } from '../../sim/world.ts'
import type { ResponseListener, TabRequest } from '../browser/network/messages.ts'
import type { Tab } from '../browser/tab.ts'

/** The user of a role with `explore`, who takes the place of its actions and outlives each of its pages. */
export interface Visitor {
  attach(world: World): void
  chooseFirstAddress(ofRole: URL): URL
  /** Called before each load. */
  arrive(tab: Tab): Promise<void>
  /** Called once a page has loaded and the role's `start` has returned. A navigation ends it at any `await`. */
  continueOn(tab: Tab): Promise<void>
  /** Called for each request that the tab sends to a server. The listener hears of the response before the page does. */
  watch(request: TabRequest): ResponseListener<Head>
  /** Called for an uncaught error that nothing excuses. The tab outlives it, and the user goes on. */
  noteError(error: unknown, isRejection: boolean, program: Program): void
}
