/** `File`, with `lastModified` defaulting to the node's simulated clock. */
export function fileOf(wallClock: () => number): typeof File {
  return new Proxy(File, {
    construct: (target, [parts, name, options]: ConstructorParameters<typeof File>, newTarget) =>
      Reflect.construct(
        target,
        [
          parts,
          name,
          {
            ...options,
            lastModified: options?.lastModified === undefined ? Math.floor(wallClock()) : options.lastModified,
          },
        ],
        newTarget,
      ) as File,
  })
}
