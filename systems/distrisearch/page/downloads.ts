import type { PageTools, Refusal } from './tools.ts'

/** Starts downloads. A page cannot see why the browser's own download fails, so it first asks whether one would work. */
export class Downloads {
  readonly tools: PageTools
  /** A download that starts sooner than this needs no sign of waiting. */
  readonly quietMs = 500
  /** The addresses of the downloads that have not started yet. */
  readonly waiting = new Set<string>()

  constructor(tools: PageTools) {
    this.tools = tools
  }

  async start(address: string, name: string): Promise<void> {
    const { tools } = this
    if (this.waiting.has(address)) return
    this.waiting.add(address)
    const called = tools.isolated(name)
    const waitingSentence = `Waiting to download ${called}…`
    tools.notify('', '')
    const timer = tools.window.setTimeout(() => tools.notify('', waitingSentence), this.quietMs)
    try {
      // This request waits out the rate limit, and the node does not count the download that follows it.
      await tools.ask(address, { method: 'HEAD' })
      this.save(address)
      if (tools.element('notice-text').textContent === waitingSentence) tools.notify('', '')
    } catch (error) {
      tools.notify('failed', `${called} was not downloaded: ${this.reasonOf(error as Refusal)}.`)
    }
    tools.window.clearTimeout(timer)
    this.waiting.delete(address)
  }

  save(address: string): void {
    const link = this.tools.make('a', '')
    link.setAttribute('href', address)
    link.setAttribute('download', '')
    link.click()
  }

  /** The response to HEAD has no body, and so no message of the node's. */
  reasonOf({ status, message }: Refusal): string {
    if (status === 404) return 'it has been deleted, or you may no longer read it'
    return status === 503 ? 'the node responded, but the cluster could not serve the file' : message
  }
}
