if (process.argv[2] === 'child') process.once('message', (n) => process.send(2 * n, () => process.exit()))
else
  require('./serve.cjs')(
    () =>
      new Promise((resolve) =>
        require('node:child_process').fork(__filename, ['child']).once('message', resolve).send(21),
      ),
  )
