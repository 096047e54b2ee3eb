using System.Text;

namespace OrleansPim.Formats.Charsets;

/// <summary>Recognizes the double-byte character sets of East Asia by their most frequent characters.</summary>
internal static class DoubleBytePages
{
    /// <summary>The score of a common character that is not among the most frequent.</summary>
    private const double CommonValue = 0.8;

    // Each character set with the characters that are most frequent in names, addresses and calendars.
    private static readonly Page[] Pages =
    [
        new("gb2312", "王李张刘陈杨黄赵周吴徐孙马朱胡郭何高林罗郑梁谢宋唐许韩冯邓曹彭曾肖田董袁潘于蒋蔡余杜叶程苏魏吕丁任沈姚卢姜崔钟谭陆汪范金石廖贾夏韦付方白邹孟熊秦邱江尹薛闫段雷侯"
            + "龙史陶黎贺顾毛郝龚邵万钱严武戴莫孔向汤小明华国文建军平志伟丽红英玉兰芳敏静秀娟美玲强杰勇峰涛新春生海波云飞北京上市区路号街省县中大学公司医院电话手机家人爸妈老师"
            + "朋友日会议的一是在不了有和这我他来到时地们为子年月东南西"),
        new("shift_jis", "のはをにがでとてたしいなあかまこうんスルトリーンアイマさきくけすせそちつぬねひふへほみむめもやゆよらりるれろわ佐藤鈴木高橋田中伊渡辺山本村小林加吉川口松井清水森"
            + "池阿部石原岡島野前後金子長谷近坂東京都市区町県大阪北西南新太郎一二三美男雄和正幸恵介智之真由健会社電話誕生日学校病院様"),
        new("ks_c_5601-1987", "김이박최정강조윤장임한오서신권황안송류전홍고문양손배백허유남심노하곽성차주우구민진지나엄채원천방공현함변염여추도소석선설마길연위표명기반왕금옥육인맹제모탁국은영"
            + "수미경희숙자순철호준혜상동재승태용광병종훈아시울부산대군로번회사화생일학교의가을를에는다어머니버친"),
        new("big5", "陳林黃張李王吳劉蔡楊許鄭謝郭洪曾邱廖賴周徐蘇葉莊呂江何蕭羅高簡朱鍾施游詹沈彭胡余盧潘顏梁趙柯翁魏方孫戴范宋鄧杜傅侯曹溫薛丁卓馬阮董藍唐姚石紀古歐小明華國文建志偉"
            + "麗英玉蘭芳淑惠美玲雅婷怡君家豪俊傑宗翰宏台北市區路號街縣中大學公司醫院電話手機人爸媽老師朋友生日會議的一是在不了有和這我他來到時地們為子年月東南西新春海雲"),
    ];

    /// <summary>Scores how well the words fit each double-byte character set, from 0 to 1.</summary>
    /// <param name="words">The words, as bytes.</param>
    public static IEnumerable<(Encoding Encoding, double Fit)> Fit(IReadOnlyList<byte[]> words) => Pages.Select(page => (page.Encoding, Fit(words, page)));

    private static double Fit(IReadOnlyList<byte[]> words, Page page)
    {
        var (all, fit) = (0, 0.0);
        foreach (var word in words)
        {
            var isAfterWide = false;
            for (var position = 0; position < word.Length; position++)
            {
                if (word[position] < 0x80)
                {
                    isAfterWide = false;
                    continue;
                }

                var next = position + 2 < word.Length ? word[position + 2] : (byte)' ';
                var isInPlainWord = (!isAfterWide && position > 0 && char.IsAsciiLetter((char)word[position - 1])) || char.IsAsciiLetter((char)next);
                if (position + 1 < word.Length)
                    fit += page.ValueOf(word[position], word[position + 1], isInPlainWord, isAfterWide || next >= 0x80);
                all++;
                position++;
                isAfterWide = true;
            }
        }

        return all == 0 ? 0 : fit / all;
    }

    private sealed class Page
    {
        private readonly HashSet<int> _daily = [];
        private readonly string _name;

        public Page(string name, string daily)
        {
            (_name, Encoding) = (name, CodePages.Find(name)!);
            foreach (var pair in Encoding.GetBytes(daily).Chunk(2))
                _daily.Add((pair[0] << 8) | pair[1]);
        }

        public Encoding Encoding { get; }

        /// <summary>Scores a character. A single character inside an ASCII word is not East Asian, but may be an accented letter.</summary>
        public double ValueOf(byte first, byte second, bool isInPlainWord, bool isBesideWide) =>
            IsLetter(first, second) ? (isInPlainWord ? 1 : 0)
            : IsSign(first, second) ? CodePages.SignValue
            : !IsCommon(first, second) || (isInPlainWord && !isBesideWide) ? 0
            : _daily.Contains((first << 8) | second) ? 1 : CommonValue;

        private bool IsLetter(byte first, byte second) => _name == "gb2312" && first == 0xA8 && second is >= 0xA1 and <= 0xBA;

        private bool IsSign(byte first, byte second) => _name switch
        {
            "gb2312" => (first is 0xA1 or 0xA3 && second >= 0xA1) || (first == 0xA8 && second is >= 0x43 and <= 0x45),
            "shift_jis" => first == 0x81 && second >= 0x40,
            "big5" => first is 0xA1 or 0xA2 && second >= 0x40,
            _ => first is 0xA1 or 0xA3 && second >= 0xA1,
        };

        private bool IsCommon(byte first, byte second) => _name switch
        {
            "gb2312" => first is >= 0xB0 and <= 0xD7 && second >= 0xA1,
            "shift_jis" => (first is 0x82 && second is >= 0x9F and <= 0xF1) || (first is 0x83 && second is >= 0x40 and <= 0x96) || (first is >= 0x88 and <= 0x97 && second >= 0x40),
            "big5" => first is >= 0xA4 and <= 0xC6 && second is (>= 0x40 and <= 0x7E) or >= 0xA1,
            _ => first is >= 0xB0 and <= 0xC8 && second >= 0xA1,
        };
    }
}
