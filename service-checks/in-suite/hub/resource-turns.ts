/** Runs tasks at the same time unless they need a common resource, and otherwise in the order of their arrival. */
export class ResourceTurns {
  private readonly lastTurns = new Map<unknown, Promise<unknown>>()
  private readonly holders = new Map<unknown, object>()

  take<Result>(holder: object, resources: readonly unknown[], task: () => Promise<Result>): Promise<Result> {
    const all = [holder, ...resources]
    const earlier = all.map((resource) => this.lastTurns.get(resource))
    const result = Promise.all(earlier).then(async () => {
      for (const resource of all) this.holders.set(resource, holder)
      try {
        return await task()
      } finally {
        for (const resource of all) this.holders.delete(resource)
      }
    })
    const turn = Promise.allSettled([result])
    for (const resource of all) this.lastTurns.set(resource, turn)
    return result
  }

  isHeldByOther(resource: unknown, holder: object): boolean {
    return (this.holders.get(resource) ?? holder) !== holder
  }
}
