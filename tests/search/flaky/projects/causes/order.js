const fs = require("fs");
const done = [];
process.on("exit", () => {
  if (done[0] !== "apples") {
    console.log("wrong order");
    process.exitCode = 1;
  }
});
fs.stat(".", () => {
  fs.stat("apples.txt", () => done.push("apples"));
  fs.readFile("pears.txt", () => done.push("pears"));
});
