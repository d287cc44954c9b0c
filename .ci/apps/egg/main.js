require('egg').startCluster({ baseDir: __dirname, port: 3000, workers: 2 })
