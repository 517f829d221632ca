/**
 * The lab's AWS endpoint: every call of the provider, the commands and the lab itself comes here. It refuses what AWS
 * refuses, plays what moto does not, and passes the rest to moto.
 */
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo, Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { LabError, messageOf } from "../../cluster/errors.ts";
import type { DataPlaneView } from "../view.ts";
import { refusalAnswer, resultAnswer, type Answer } from "./answer.ts";
import { deletedBy } from "./deleted.ts";
import {
  editBalancerAttributes,
  editGroupInstances,
  editGroups,
  editPeerings,
  editRoutes,
  editTags,
  editTargetGroups,
  editTemplates,
  editTemplateTags,
} from "./edits.ts";
import { motoNames, privateNames } from "./private-names.ts";
import { Faults, type Fault } from "./faults.ts";
import { FlowMetrics } from "./flows.ts";
import { editClassic, instanceHealth } from "./handlers/classic.ts";
import type { Context } from "./handlers/handler.ts";
import { describeHooks } from "./handlers/hooks.ts";
import { carryOut } from "./handlers/index.ts";
import type { CallLog } from "./log.ts";
import { MotoCaller, type MotoAnswer } from "./moto-call.ts";
import type { RememberingReader } from "./moto-reader.ts";
import { isRead, keyOf, parseRequest, text, texts, type AwsRequest, type RawRequest } from "./request.ts";
import { refusalOf } from "./rules/index.ts";
import { STACK_KEY, stackCall, type StackCall } from "./stack-calls.ts";
import { targetHealthXml, unchecked } from "./target-health.ts";

export interface EndpointOptions extends Omit<Context, "request" | "pass" | "reader"> {
  readonly motoUrl: string;
  readonly reader: RememberingReader;
  readonly log: CallLog;
  readonly exclusive: <T>(work: () => Promise<T>) => Promise<T>;
}

export interface Endpoint {
  /** `http://127.0.0.1:<port>` */
  readonly url: string;
  readonly faults: Faults;
  readonly stackCalls: readonly StackCall[];
  readonly flows: FlowMetrics;
  attach(dataPlane: DataPlaneView): void;
  /** moto was changed past the endpoint: answers that are remembered no longer hold. */
  forget(): void;
  close(): Promise<void>;
}

/** Answers to reads that are remembered until the next change; a preview asks the same again and again. */
const KEEP_ANSWERS = 100;

/** The provider polls without pauses here (../index.ts), so it waits this long for an answer that has not changed. */
const POLL_MS = 50;

type Reply = MotoAnswer | Answer;

interface Changed {
  readonly reply: Reply;
  /** That refused it. */
  readonly rule?: string;
  /** Why the lab itself could not. */
  readonly message?: string;
}

export async function startEndpoint(options: EndpointOptions): Promise<Endpoint> {
  const front = new Front(options);
  const server = createServer((request, response) => {
    void front.serve(request, response);
  });
  const sockets = new Set<Socket>();
  server.on("connection", (socket) => {
    sockets.add(socket);
    socket.once("close", () => sockets.delete(socket));
  });
  // A client that keeps its connection must not find it closed just as it sends.
  server.keepAliveTimeout = 60_000;
  await new Promise<void>((listening, failed) => {
    server.once("error", failed);
    server.listen(0, "127.0.0.1", listening);
  });
  const { port } = server.address() as AddressInfo;
  return {
    url: `http://127.0.0.1:${port}`,
    faults: front.faults,
    stackCalls: front.stackCalls,
    flows: front.flows,
    attach: (dataPlane) => {
      front.dataPlane = dataPlane;
    },
    forget: () => {
      front.forget();
    },
    close: async () => {
      const closed = new Promise<void>((done) =>
        server.close(() => {
          done();
        }),
      );
      for (const socket of sockets) socket.destroy();
      await closed;
      front.close();
    },
  };
}

class Front {
  readonly stackCalls: StackCall[] = [];
  readonly faults = new Faults();
  readonly flows: FlowMetrics;
  dataPlane: DataPlaneView | undefined;
  readonly #options: EndpointOptions;
  readonly #moto: MotoCaller;
  /** Ids of resources of EC2. */
  readonly #deleted = new Set<string>();
  #answers = new Map<string, Promise<MotoAnswer>>();

  constructor(options: EndpointOptions) {
    this.#options = options;
    this.#moto = new MotoCaller(options.motoUrl);
    this.flows = new FlowMetrics(options.world.factor);
  }

  close(): void {
    this.#moto.close();
  }

  forget(): void {
    this.#options.reader.forget();
    this.#answers = new Map();
  }

  async serve(incoming: IncomingMessage, response: ServerResponse): Promise<void> {
    try {
      const chunks: Buffer[] = [];
      for await (const chunk of incoming) chunks.push(chunk as Buffer);
      const { method = "GET", url: path = "/", headers } = incoming;
      const raw: RawRequest = { method, path, headers, body: Buffer.concat(chunks) };
      const request = parseRequest(raw);
      if (request === undefined) {
        const message = "the request carries no AWS signature (version 4)";
        const unsigned: AwsRequest = {
          service: "",
          region: "",
          operation: "",
          params: {},
          protocol: "query",
        };
        send(response, refusalAnswer(unsigned, { code: "MissingAuthenticationToken", message, status: 403 }));
        return;
      }
      if (headers.authorization?.includes(STACK_KEY) === true)
        this.stackCalls.push(await stackCall(request, this.#options.clients));
      const fault = this.faults.strike(`${request.service}:${request.operation}`);
      const reply = await this.#reply(request, raw, fault);
      if (fault?.loseAnswer === true) response.destroy();
      else send(response, reply);
    } catch (error) {
      // A client that went away needs no answer.
      if (incoming.destroyed && !incoming.complete) return;
      if (response.headersSent) response.destroy();
      else send(response, broken(error));
    }
  }

  async #reply(request: AwsRequest, raw: RawRequest, fault: Fault | undefined): Promise<Reply> {
    if (fault?.delayMs !== undefined) await sleep(fault.delayMs);
    if (isRead(request)) {
      return fault?.code === undefined ? this.#read(request, raw) : refusalAnswer(request, refused(fault));
    }
    const began = performance.now();
    const time = new Date().toISOString();
    const { reply, rule, message } = await this.#options
      .exclusive(() => this.#change(request, raw, fault))
      .catch((error: unknown): Changed => ({ reply: broken(error), message: messageOf(error) }));
    const code = reply.status < 400 ? undefined : codeOf(reply);
    this.#options.log.add({
      time,
      operation: `${request.service}:${request.operation}`,
      params: request.params,
      status: reply.status,
      ...(code === undefined ? {} : { code }),
      ...(rule === undefined ? {} : { rule }),
      ...(message === undefined ? {} : { message }),
      ms: Math.round(performance.now() - began),
    });
    return reply;
  }

  async #change(request: AwsRequest, raw: RawRequest, fault: Fault | undefined): Promise<Changed> {
    if (fault?.code !== undefined) return { reply: refusalAnswer(request, refused(fault)) };
    const refusal = await refusalOf(request, this.#options.reader);
    if (refusal !== null) return { reply: refusalAnswer(request, refusal.refusal), rule: refusal.rule };
    try {
      const pass: Context["pass"] = (changes = {}, edit = (body) => body) => {
        const outgoing = changed(this.#outgoing(request, raw), changes);
        return this.#moto.call({ ...outgoing, body: Buffer.from(edit(outgoing.body.toString())) });
      };
      const { reader, clients } = this.#options;
      const going = await deletedBy(request, reader, clients);
      const reply = await carryOut({ ...this.#options, request, pass });
      if (reply.status < 300) for (const id of going) this.#deleted.add(id);
      return { reply: this.#named(request, reply) };
    } finally {
      this.forget();
    }
  }

  async #read(request: AwsRequest, raw: RawRequest): Promise<Reply> {
    const { world, groups, reader, failedPeerings } = this.#options;
    switch (keyOf(request)) {
      case "classic:DescribeInstanceHealth":
        return instanceHealth(request, world, this.dataPlane);
      case "classic:DescribeLoadBalancers":
        return edited(await this.#asked(request, raw), (xml) => editClassic(xml, world));
      // moto can neither store nor list them.
      case "autoscaling:DescribeNotificationConfigurations":
        return resultAnswer(request, "<NotificationConfigurations/>");
      case "autoscaling:DescribeLifecycleHooks":
        return describeHooks(request, groups);
      case "elasticloadbalancing:DescribeTargetHealth": {
        const arn = text(request.params, "TargetGroupArn") ?? "";
        const group = world.targetGroup(arn);
        if (group === undefined) {
          const message = `Target groups '${arn}' not found`;
          return refusalAnswer(request, { code: "TargetGroupNotFound", message });
        }
        const health = this.dataPlane?.targetHealth(arn) ?? unchecked(group);
        return resultAnswer(request, targetHealthXml(request, health));
      }
      case "elasticloadbalancing:DescribeTargetGroups": {
        const answer = await this.#asked(request, raw);
        return edited(answer, (xml) => editTargetGroups(xml, world.loadBalancers()));
      }
      case "elasticloadbalancing:DescribeLoadBalancerAttributes":
        return edited(await this.#asked(request, raw), editBalancerAttributes);
      case "monitoring:GetMetricData":
        return this.flows.answer(request) ?? this.#moto.call(raw);
      case "autoscaling:DescribeAutoScalingGroups": {
        const answer = await this.#asked(request, raw);
        return edited(answer, (xml) => editGroups(xml, (name) => groups.get(name)));
      }
      case "autoscaling:DescribeAutoScalingInstances": {
        const answer = await this.#asked(request, raw);
        const ids = texts(request.params, "InstanceIds");
        return edited(answer, (xml) => editGroupInstances(xml, groups.all(), ids));
      }
      case "ec2:DescribeVpcPeeringConnections": {
        const answer = await this.#asked(request, raw);
        return edited(answer, (xml) => editPeerings(xml, failedPeerings));
      }
      case "ec2:DescribeLaunchTemplates": {
        const [answer, tags] = await Promise.all([this.#asked(request, raw), reader.templateTags()]);
        return edited(answer, (xml) => editTemplateTags(xml, tags));
      }
      case "ec2:DescribeTags":
        return edited(await this.#asked(request, raw), (xml) => editTags(xml, this.#deleted));
      case "ec2:DescribeLaunchTemplateVersions":
        return edited(await this.#asked(request, raw), editTemplates);
      case "ec2:DescribeRouteTables": {
        const [answer, peerings] = await Promise.all([this.#asked(request, raw), reader.peerings()]);
        const statuses = new Map(peerings.map((one) => [one.id, one.status]));
        return edited(answer, (xml) => editRoutes(xml, statuses));
      }
      default:
        return request.service === "monitoring" ? this.#moto.call(raw) : this.#asked(request, raw);
    }
  }

  /** What moto answers to a read, remembered until something changes. */
  async #asked(request: AwsRequest, raw: RawRequest): Promise<MotoAnswer> {
    const key = `${request.service} ${request.region} ${raw.method} ${raw.path} ${raw.body.toString("latin1")}`;
    const answers = this.#answers;
    let asked = answers.get(key);
    if (asked === undefined) {
      asked = this.#moto.call(this.#outgoing(request, raw));
      asked.catch(() => answers.delete(key));
      if (answers.size >= KEEP_ANSWERS) answers.clear();
      answers.set(key, asked);
    } else if (raw.headers["user-agent"]?.includes("terraform-provider-aws") === true) await sleep(POLL_MS);
    return this.#named(request, await asked);
  }

  #outgoing(request: AwsRequest, raw: RawRequest): RawRequest {
    if (request.service !== "ec2") return raw;
    return { ...raw, body: Buffer.from(motoNames(raw.body.toString(), request.region)) };
  }

  #named<T extends Reply>(request: AwsRequest, reply: T): T | MotoAnswer {
    if (request.service !== "ec2" || !("headers" in reply)) return reply;
    return edited(reply, (xml) => privateNames(xml, request.region));
  }
}

function edited(answer: MotoAnswer, edit: (xml: string) => string): MotoAnswer {
  if (answer.status >= 400) return answer;
  const before = answer.body.toString();
  const after = edit(before);
  if (after === before) return answer;
  const { "x-amz-crc32": _, ...headers } = answer.headers;
  return { ...answer, headers, body: Buffer.from(after) };
}

/** A form with some parameters set otherwise. */
function changed(raw: RawRequest, changes: Readonly<Record<string, string | null>>): RawRequest {
  if (Object.keys(changes).length === 0) return raw;
  const form = new URLSearchParams(raw.body.toString());
  for (const [name, value] of Object.entries(changes)) {
    if (value === null) form.delete(name);
    else form.set(name, value);
  }
  return { ...raw, body: Buffer.from(form.toString()) };
}

function refused(fault: Fault): { code: string; message: string; status: number } {
  const { code = "InternalError", message = "fault injected by the lab", status = 400 } = fault;
  return { code, message, status };
}

/** The code of a refusal, wherever its protocol has it. */
function codeOf(reply: Reply): string | undefined {
  const body = reply.body.toString();
  return (/<Code>([^<]*)<\/Code>/u.exec(body) ?? /"__type":\s*"([^"]*)"/u.exec(body))?.[1];
}

function broken(error: unknown): Answer {
  const message =
    error instanceof LabError ? error.message : `the lab's endpoint failed: ${messageOf(error)}`;
  const request: AwsRequest = { service: "", region: "", operation: "", params: {}, protocol: "query" };
  return refusalAnswer(request, { code: "InternalFailure", message, status: 500 });
}

function send(response: ServerResponse, reply: Reply): void {
  const body = Buffer.from(reply.body);
  response.writeHead(reply.status, {
    ...("headers" in reply ? reply.headers : {}),
    "content-type": reply.contentType,
    "content-length": body.length,
  });
  response.end(body);
}
