/** Runs tasks one after another. */
export class Turns {
  private last: Promise<unknown> = Promise.resolve()

  take<Result>(task: () => Promise<Result>): Promise<Result> {
    const result = this.last.then(task)
    this.last = Promise.allSettled([result])
    return result
  }
}
