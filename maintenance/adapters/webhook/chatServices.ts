/** A chat message. Both parts are plain text, which may quote hosts and applications. */
export interface Message {
    readonly heading: string;
    readonly text: string;
}

/** A service whose webhooks need their own JSON format. */
export interface ChatService {
    readonly name: string;
    /** The path of its webhook URLs. Host names vary with the region, and behind a relay. */
    readonly path: RegExp;
    /** An end of the path that selects another format than that of `body`, and is therefore left out. */
    readonly suffix?: RegExp;
    /** Whether users' workflows may read a notification's own fields there. */
    readonly keepsFields?: boolean;
    /** Shows the message as it is: without markup, links with other labels, or mentions. */
    body(message: Message): object;
}

const MAX_HEADING = 200;
/** Slack advises this limit. It also keeps a card well below the 28 KB of Teams. */
const MAX_TEXT = 4000;
const MAX_CARD_LINES = 60;
const MAX_DISCORD_CONTENT = 2000;

const SERVICES: readonly ChatService[] = [
    { name: "Slack", path: /^\/services\/T\w+\/B\w+\/\w+\/?$/, body: slack },
    // In Slack's format, Discord has the same limit, but no way to turn mentions off.
    {
        name: "Discord",
        path: /^\/api\/(v\d+\/)?webhooks\/\d+\/[\w-]+(\/slack)?\/?$/,
        suffix: /\/slack\/?$/,
        body: discord,
    },
    { name: "Teams", path: /\/workflows\/.*\/triggers\/manual\/paths\/invoke\/?$/, keepsFields: true, body: teams },
    { name: "Teams", path: /^\/webhookb2\//, body: teams },
];

/** Undefined for a plain webhook. */
export function chatServiceOf({ pathname }: URL): ChatService | undefined {
    return SERVICES.find(({ path }) => path.test(pathname));
}

function slack({ heading, text }: Message): object {
    const plain = `${shorten(heading, MAX_HEADING)}\n${shorten(text, MAX_TEXT)}`;
    const escaped = plain.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");
    return { text: escaped, mrkdwn: false, unfurl_links: false };
}

function discord({ heading, text }: Message): object {
    const opening = `**${shorten(heading, MAX_HEADING).replace(/[\\*_~`|[\]<>]/g, "\\$&")}**\n\`\`\`\n`;
    const closing = "\n```";
    // A zero-width space keeps quoted backticks from closing the code block.
    const quoted = text.replace(/`(?=`)/g, "`\u200b");
    const content = opening + shorten(quoted, MAX_DISCORD_CONTENT - opening.length - closing.length) + closing;
    return { content, allowed_mentions: { parse: [] } };
}

/** A TextBlock would render Markdown; a TextRun does not. */
function teams({ heading, text }: Message): object {
    const block = (run: object) => ({
        type: "RichTextBlock",
        spacing: "Small",
        inlines: [{ type: "TextRun", ...run }],
    });
    const lines = shorten(text, MAX_TEXT).split("\n").filter(Boolean);
    const excess = lines.length - MAX_CARD_LINES;
    if (excess > 0) lines.splice(MAX_CARD_LINES / 2, excess, "…");
    const content = {
        $schema: "http://adaptivecards.io/schemas/adaptive-card.json",
        type: "AdaptiveCard",
        version: "1.2",
        msteams: { width: "Full" },
        body: [
            block({ text: shorten(heading, MAX_HEADING), weight: "Bolder" }),
            ...lines.map((line) => block({ text: line })),
        ],
    };
    return { type: "message", attachments: [{ contentType: "application/vnd.microsoft.card.adaptive", content }] };
}

/** Cuts out the middle, because the next step is at the end. @param limit in UTF-16 code units */
function shorten(text: string, limit: number): string {
    if (text.length <= limit) return text;
    const half = Math.floor((limit - 1) / 2);
    return `${text.slice(0, half)}…${text.slice(-half)}`.replace(/\p{Surrogate}/gu, "");
}
