// Generates types from the controller's OpenAPI files, so that the type check fails when UI and API disagree.
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import openapiTS, { astToString } from "openapi-typescript";
import { parse } from "yaml";

const folder = "../daemon/src/main/resources/io/ashlar/controller/api";
const parts = readdirSync(folder)
  .filter((name) => name.endsWith(".yaml"))
  .map((name) => parse(readFileSync(`${folder}/${name}`, "utf8")));
const schemas = Object.assign({}, ...parts.map((part) => part.components?.schemas));
const types = await openapiTS({ openapi: "3.1.0", info: { title: "Ashlar", version: "v1" }, components: { schemas } });
mkdirSync("target", { recursive: true });
writeFileSync("target/api.d.ts", astToString(types));
